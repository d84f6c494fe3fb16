/** The entry point of the thread that exports spans. */
import { parentPort, workerData } from 'node:worker_threads'
import type { ExporterData, FromExporter, ToExporter } from '../../../observe/rings/span-queue.ts'
import { lowerThisThread } from '../../../traffic/proxy/worker/thread-priority.ts'
import { Exporter } from './exporter.ts'

lowerThisThread()
const port = parentPort!
const exporter = new Exporter(workerData as ExporterData, (failure) =>
  port.postMessage({ failure } satisfies FromExporter),
)
port.on('message', (message: ToExporter) => {
  if (message.type === 'settings') exporter.configure(message.settings)
  else exporter.stop()
})
await exporter.run()
port.close()
