/**
 * Bodies that are a whole configuration document, as JSON or as YAML. Large YAML is read in a thread of its own: it takes
 * a second a megabyte and more, and meanwhile the main thread has to say to the heart that it lives, and to answer others.
 */
import { setImmediate as turn } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { apiMessages } from '../../../messages/en/api.ts'
import { causeOf, type Message, messageAt, MessageError } from '../../../messages/message.ts'
import { fieldProblem } from '../contract/coded.ts'
import { decodeText, type DecodedText } from '../../config/values/text.ts'
import { validateInput } from '../../config/typed.ts'
import { validateDocument, type ValidationResult } from '../../config/validate.ts'
import { parsePart, validatePart } from '../../config/change/merge.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { parseYaml, readYaml, refuseOverLimit } from '../../config/yaml/yaml.ts'

export const yamlTypes: readonly string[] = ['application/yaml', 'application/x-yaml', 'text/yaml', 'text/x-yaml']

/** A YAML body, not parsed yet. */
export class YamlText {
  readonly decoded: DecodedText
  constructor(content: string | Uint8Array) {
    this.decoded = typeof content === 'string' ? { ok: true, text: content } : decodeText(content)
  }
}

/** Shorter texts are read at once: that takes less long than to start a thread. */
const inlineLength = 32 * 1024
/** Processor time, not time by the clock: a busy machine makes no document too large. */
const readLimitMs = 20_000
const lookEveryMs = 1000
/** Large texts that may wait for their turn; they are read one by one. */
const maxReading = 8

const documentWorker = new URL('./document-worker.ts', import.meta.url)

/** What `document-worker.ts` is told. */
export interface DocumentWork {
  readonly text: string
  /** The text is a part, to be laid over `base`. */
  readonly part?: { readonly base: ConfigurationDocument; readonly prune: readonly string[] }
}

let lastTurn: Promise<unknown> = Promise.resolve()

/** Work that takes a while here: one after the other, with a turn between two for the word to the heart, however many ask at once. */
export function inTurn<T>(work: () => T): Promise<T> {
  const result = lastTurn.then(() => turn()).then(work)
  lastTurn = result.catch(() => undefined)
  return result
}

let reading = 0
let last: Promise<unknown> = Promise.resolve()

/**
 * Validates a body as a whole document. Problems of YAML name line and column. Rejects (429) when too many are waiting.
 * @param check how what is no text is validated
 */
export async function readDocument(
  body: unknown,
  check: (value: unknown) => ValidationResult = validateDocument,
): Promise<ValidationResult> {
  if (body instanceof YamlText) return readText(body)
  if (body === null || body === undefined) return { ok: false, problems: [fieldProblem('', apiMessages.emptyBody())] }
  return inTurn(() => validateInput(body, { check }))
}

/** Validates a body as a part that is laid over `base`. As `readDocument` else. */
export async function readPart(
  body: unknown,
  base: ConfigurationDocument,
  prune: readonly string[],
): Promise<ValidationResult> {
  if (body instanceof YamlText) return readText(body, { base, prune })
  return inTurn(() => validatePart(base, body ?? null, prune))
}

/** Adds line and column to problems of a whole document, if it came as YAML that is short enough to read again here. */
export function withLines(body: unknown, problems: readonly Problem[]): readonly Problem[] {
  if (problems.length === 0) return problems
  if (!(body instanceof YamlText) || !body.decoded.ok || body.decoded.text.length > inlineLength) return problems
  const read = readYaml(body.decoded.text)
  return read.ok ? problems.map((problem) => ({ ...problem, ...read.locate(problem) })) : problems
}

async function readText({ decoded }: YamlText, part?: DocumentWork['part']): Promise<ValidationResult> {
  if (!decoded.ok) {
    const { line, column } = decoded
    return { ok: false, problems: [{ ...fieldProblem('', messageAt(decoded, 'message')), line, column }] }
  }
  const { text } = decoded
  const work: DocumentWork = part === undefined ? { text } : { text, part }
  if (text.length <= inlineLength) {
    return inTurn(() => (part === undefined ? parseYaml(text) : parsePart(text, part.base, part.prune)))
  }
  // Starting a thread costs more than the scan, so a text over a limit gets none.
  return (await inTurn(() => refuseOverLimit(text))) ?? readApart(documentWorker, work, unread)
}

/**
 * Reads a text in a thread of its own, one after the other. Rejects (429) when too many are waiting; else it is always answered.
 * @param script answers with one message
 * @param unread the answer when the thread cannot
 */
export async function readApart<T>(
  script: URL,
  data: unknown,
  unread: (text: string, message: Message) => T,
): Promise<T> {
  if (reading >= maxReading) {
    throw Object.assign(new MessageError(apiMessages.tooManyDocuments()), { statusCode: 429, retryAfterMs: 2000 })
  }
  reading++
  const result = last.then(() => inThread(script, data, unread))
  last = result
  try {
    return await result
  } finally {
    reading--
  }
}

/** Never rejects. */
function inThread<T>(script: URL, data: unknown, unread: (text: string, message: Message) => T): Promise<T> {
  return new Promise((resolve) => {
    const worker = new Worker(script, {
      workerData: data,
      name: 'document',
      resourceLimits: { maxOldGenerationSizeMb: 512 },
    })
    const done = (result: T): void => {
      clearInterval(timer)
      resolve(result)
      void worker.terminate()
    }
    const fail = (message: Message): void => done(unread(message.text, message))
    const look = async (): Promise<void> => {
      // Rejected when the thread has ended meanwhile.
      const used = await worker.cpuUsage().catch(() => undefined)
      if (used !== undefined && (used.user + used.system) / 1000 > readLimitMs) {
        fail(apiMessages.readTimeout({ seconds: readLimitMs / 1000 }))
      }
    }
    const timer = setInterval(() => void look(), lookEveryMs)
    worker.once('message', done)
    worker.once('error', (error) => fail(apiMessages.readFailed({ cause: causeOf(error) })))
    worker.once('exit', () => fail(apiMessages.unreadable()))
  })
}

function unread(_text: string, message: Message): ValidationResult {
  return { ok: false, problems: [{ ...fieldProblem('', message), line: 1, column: 1 }] }
}
