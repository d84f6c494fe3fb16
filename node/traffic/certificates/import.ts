/**
 * Parses an uploaded certificate in its own thread, with a time limit: passphrase stretching is slow on purpose, and
 * the main thread must keep sending heartbeats.
 */
import { Thread } from '../../base/threads/thread.ts'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { coded, MessageError, type Message } from '../../../messages/message.ts'
import { reasonOf } from './parts.ts'
import type { ReadInput, ReadResult } from './read.ts'

const limitMs = 15_000
/** Inputs that may be read at the same time; more are refused. */
const maxReading = 4
let reading = 0
/** Starting a thread costs far more than reading a certificate, so a thread waits this long for the next input. */
const idleMs = 2000
const idle = new Map<Thread<ReadInput>, NodeJS.Timeout>()

/** Rejects (429) when too many are being read. `limit`: milliseconds that it may take. */
export async function importCertificate(input: ReadInput, limit = limitMs): Promise<ReadResult> {
  if (reading >= maxReading)
    throw Object.assign(new MessageError(certificatesMessages.busy()), { statusCode: 429, retryAfterMs: 1000 })
  return apart(input, limit)
}

/** Never rejects. */
function apart(input: ReadInput, limit: number): Promise<ReadResult> {
  const field = input.kind === 'authority' ? '/certificates' : input.pkcs12 === undefined ? '/certificate' : '/pkcs12'
  const refused = (message: Message): ReadResult => ({ ok: false, faults: [{ field, ...coded('message', message) }] })
  return new Promise((resolve) => {
    const thread = acquireThread()
    const { worker } = thread
    reading++
    const fail = (message: Message): void => {
      clearTimeout(timer)
      resolve(refused(message))
      worker.off('message', onResult)
      void thread.terminate()
    }
    const onError = (error: unknown): void => fail(certificatesMessages.readFailed({ reason: reasonOf(error) }))
    const onExit = (): void => {
      // Free the slot only on exit: a terminated thread first finishes its call into OpenSSL.
      reading--
      fail(certificatesMessages.unreadable())
    }
    const onResult = (result: ReadResult): void => {
      clearTimeout(timer)
      reading--
      worker.off('error', onError).off('exit', onExit)
      releaseThread(thread)
      resolve(result)
    }
    const timer = setTimeout(() => fail(certificatesMessages.readTimeout({ seconds: limit / 1000 })), limit)
    worker.once('message', onResult).once('error', onError).once('exit', onExit).postMessage(input)
  })
}

function acquireThread(): Thread<ReadInput> {
  const [waiting] = idle.keys()
  if (waiting !== undefined) {
    clearTimeout(idle.get(waiting))
    idle.delete(waiting)
    return waiting
  }
  const thread: Thread<ReadInput> = new Thread(new URL('./import-worker.ts', import.meta.url), {
    name: 'certificate',
    resourceLimits: { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 3 },
    onError: () => idle.delete(thread),
  })
  return thread
}

function releaseThread(thread: Thread<ReadInput>): void {
  const end = (): void => {
    idle.delete(thread)
    void thread.stop()
  }
  thread.worker.unref()
  idle.set(thread, setTimeout(end, idleMs).unref())
}
