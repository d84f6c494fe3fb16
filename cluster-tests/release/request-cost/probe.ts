/**
 * Preloaded into Haechi, of any version. The first worker thread counts how often each block of its code runs. It
 * listens on the Unix socket named by the query of this module's URL, and sends each client the counts since the last one.
 */
import { Session } from 'node:inspector'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { workerData } from 'node:worker_threads'
import type * as sampling from '../../../node/traffic/proxy/telemetry/sampler.ts'

const query = new URL(import.meta.url).searchParams
const path = query.get('socket')

if (path !== null && (workerData as { worker?: number } | null)?.worker === 0) {
  // V8 does not report a function without branches once all its calls are inlined.
  for (const flag of ['--no-turbofan', '--no-maglev']) setFlagsFromString(flag)
  const session = new Session()
  session.connect()
  session.post('Profiler.enable')
  session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
  // It picks a fixed number of requests per second, and so a larger share of them on a busy machine.
  const { Sampler } = (await import(
    join(query.get('root')!, 'node/traffic/proxy/telemetry/sampler.ts')
  )) as typeof sampling
  Sampler.prototype.next = () => 0
  createServer((socket) =>
    session.post('Profiler.takePreciseCoverage', (error, coverage) => {
      if (error !== null) throw error
      socket.end(JSON.stringify(coverage.result))
    }),
  )
    .listen(path)
    .unref()
}
