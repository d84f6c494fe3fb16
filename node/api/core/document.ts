/**
 * Request bodies that are a whole configuration document, in JSON or YAML. Large YAML is parsed in its own thread: it
 * takes a second or more per megabyte, and the main thread must keep sending heartbeats and serving requests.
 */
import { Thread } from '../../base/threads/thread.ts'
import { apiMessages } from '../../../messages/en/api.ts'
import { causeOf, type Message, messageAt, MessageError } from '../../../messages/message.ts'
import { fieldProblem } from '../contract/coded.ts'
import { decodeText, type DecodedText } from '../../config/values/text.ts'
import { inputSteps } from '../../config/typed.ts'
import { withoutManaged } from '../../config/change/managed.ts'
import { parseSharing } from '../../config/parts.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import { frozen } from '../../config/values/frozen.ts'
import { loopSteps } from '../../changes/redirect-loops/loops.ts'
import { submissionSteps } from '../../config/submission/submission.ts'
import { inSlices, inTurn } from '../../base/slices/slices.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ValidationResult } from '../../config/validate.ts'
import { parsePart, validatePart } from '../../config/change/merge.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { limitSteps, parseYaml, readYaml } from '../../config/yaml/yaml.ts'
import type { Revision } from '../../config/revision/revision.ts'

export const yamlTypes: readonly string[] = ['application/yaml', 'application/x-yaml', 'text/yaml', 'text/x-yaml']

/** A YAML body, not parsed yet. */
export class YamlText {
  readonly decoded: DecodedText
  constructor(content: string | Uint8Array) {
    this.decoded = typeof content === 'string' ? { ok: true, text: content } : decodeText(content)
  }
}

/** Shorter texts are parsed on the main thread, which is faster than starting a thread. */
const inlineLength = 32 * 1024
/** The limit is on CPU time, so that a busy machine does not refuse a valid document. */
const readLimitMs = 20_000
const lookEveryMs = 1000
/** The most large texts in the queue. They are parsed one at a time. */
const maxReading = 8

export const documentWorker = new URL('./document-worker.ts', import.meta.url)

/** A job for `document-worker.ts`. Documents cross threads as JSON text, which is faster than cloning them. */
export type DocumentWork =
  | { readonly type: 'read' | 'yaml'; readonly text: string }
  | { readonly type: 'merge'; readonly text: string; readonly base: string; readonly prune: readonly string[] }
  | {
      readonly type: 'plan'
      readonly text: string
      readonly base: string
      readonly fromName: string
      readonly toName: string
    }

export type DocumentReading =
  | { readonly ok: true; readonly text: string; readonly explicit: readonly string[] }
  | Extract<ValidationResult, { ok: false }>

let reading = 0
let last: Promise<unknown> = Promise.resolve()

/** As `inTurn`, for work that takes several turns itself. */
function inTurns<T>(steps: Steps<T>): Promise<T> {
  return inTurn(() => inSlices(steps))
}

/**
 * Validates a body as a whole document. Problems of YAML name line and column. Rejects (429) when too many are waiting.
 * @param known the active revision; the result shares its unchanged parts
 */
export async function readDocument(body: unknown, known?: Revision): Promise<ValidationResult> {
  if (body instanceof YamlText) return readText(body, known)
  if (body === null || body === undefined) return { ok: false, problems: [fieldProblem('', apiMessages.emptyBody())] }
  return inTurns(inputSteps(body, { known }))
}

/** Does the slow part of a document's submission checks and warnings in slices. */
export async function prepareChecks(draft: Revision): Promise<void> {
  await inSlices(submissionSteps(draft))
  await inSlices(loopSteps(draft))
}

/** Validates a body as a part that is laid over the users' objects of `known`. Otherwise as `readDocument`. */
export async function readPart(body: unknown, known: Revision, prune: readonly string[]): Promise<ValidationResult> {
  const base = withoutManaged(known.stored)
  if (body instanceof YamlText) return readText(body, known, { base, prune })
  return inTurns(validatePart(base, body ?? null, prune, known))
}

/** Adds line and column to problems of a whole document, if it came as YAML that is short enough to read again here. */
export function withLines(body: unknown, problems: readonly Problem[]): readonly Problem[] {
  if (problems.length === 0) return problems
  if (!(body instanceof YamlText) || !body.decoded.ok || body.decoded.text.length > inlineLength) return problems
  const read = readYaml(body.decoded.text)
  return read.ok ? problems.map((problem) => ({ ...problem, ...read.locate(problem) })) : problems
}

async function readText(
  { decoded }: YamlText,
  known: Revision | undefined,
  part?: { readonly base: ConfigurationDocument; readonly prune: readonly string[] },
): Promise<ValidationResult> {
  if (!decoded.ok) {
    const { line, column } = decoded
    return { ok: false, problems: [{ ...fieldProblem('', messageAt(decoded, 'message')), line, column }] }
  }
  const { text } = decoded
  if (text.length <= inlineLength) {
    return part === undefined
      ? inTurn(() => parseYaml(text, known))
      : inTurns(parsePart(text, part.base, part.prune, known))
  }
  const work: DocumentWork =
    part === undefined
      ? { type: 'read', text }
      : { type: 'merge', text, base: canonicalText(part.base), prune: part.prune }
  // Starting a thread costs more than the scan, so a text over a limit gets none.
  const read = (await inTurns(limitSteps(text))) ?? (await readApart(documentWorker, work, unread))
  if (!read.ok) return read
  const document: unknown =
    known === undefined ? JSON.parse(read.text) : await inTurns(parseSharing(read.text, known.stored))
  return {
    ok: true,
    document: await inTurn(() => frozen(document as ConfigurationDocument)),
    ...(read.explicit.length > 0 && { explicit: read.explicit }),
  }
}

/**
 * Parses a text in its own thread, one at a time. Rejects (429) if too many are waiting; otherwise always settles.
 * @param script posts one message, the result
 * @param unread builds the result if the thread fails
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
    const thread = new Thread<never, T>(script, {
      workerData: data,
      name: 'document',
      resourceLimits: { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 16 },
      onMessage: (result) => done(result),
      onError: (error) => fail(apiMessages.readFailed({ cause: causeOf(error) })),
      onExit: () => fail(apiMessages.unreadable()),
    })
    const done = (result: T): void => {
      clearInterval(timer)
      resolve(result)
      void thread.stop()
    }
    const fail = (message: Message): void => done(unread(message.text, message))
    const look = async (): Promise<void> => {
      // Rejected when the thread has ended meanwhile.
      const used = await thread.worker.cpuUsage().catch(() => undefined)
      if (used !== undefined && (used.user + used.system) / 1000 > readLimitMs) {
        fail(apiMessages.readTimeout({ seconds: readLimitMs / 1000 }))
      }
    }
    const timer = setInterval(() => void look(), lookEveryMs)
  })
}

function unread(_text: string, message: Message): DocumentReading {
  return { ok: false, problems: [{ ...fieldProblem('', message), line: 1, column: 1 }] }
}
