/** The thread that converts the texts of one request for `import.ts`, and ends. */
import { parentPort, workerData } from 'node:worker_threads'
import { noFiles } from '../../../import/draft/files.ts'
import { convert, type Format } from '../../../import/import.ts'
import { garbledPlace } from '../../../import/draft/text.ts'
import { lowerThisThread } from '../../../proxy/worker/thread-priority.ts'

lowerThisThread()
const { text, format, keepalived, node } = workerData as {
  text: string
  format: Format
  keepalived?: string
  node?: string
}
const second = keepalived === undefined ? undefined : { name: 'keepalived.conf', text: keepalived, files: noFiles }
const made =
  whyGarbled(text, 'line ') ??
  whyGarbled(keepalived ?? '', 'keepalived.conf:') ??
  convert(text, format, noFiles, { keepalived: second, node })
// Nobody asks for the document itself, and to take it over would hold up the main thread.
parentPort?.postMessage(typeof made === 'string' ? made : { ...made, document: undefined })

function whyGarbled(saved: string, prefix: string): string | undefined {
  const place = garbledPlace(saved)
  return place && `${prefix}${place.line}: the file was not saved as UTF-8 or UTF-16`
}
