/** What a node asks of a machine, and the outcome as it travels between processes. */
import { systemMessages } from '../../../messages/en/system.ts'
import { type Message, MessageError } from '../../../messages/message.ts'
import { readBody } from '../../base/http-client/send.ts'
import type { Problem } from '../../config/schema/document.ts'
import type { CaptureRequest, Diagnostic, SystemSettings } from './schemas.ts'

export type Task =
  | { readonly kind: 'status' | 'confirm' | 'revert' | 'restart' | 'power-off' | 'support-bundle' | 'report' }
  /** Replaces all settings. */
  | { readonly kind: 'replace'; readonly body: object }
  | { readonly kind: 'settings'; readonly body: Partial<SystemSettings> }
  | { readonly kind: 'diagnostic'; readonly body: Diagnostic }
  | { readonly kind: 'capture'; readonly body: CaptureRequest }

export interface Failure {
  /** The API's error code. After `machine-unreachable`, the task may or may not have run. */
  readonly code: 'invalid-request' | 'not-an-appliance' | 'system-refused' | 'machine-unreachable'
  readonly detail: Message
  readonly problems?: readonly Problem[]
}

export interface Outcome {
  readonly failure?: Failure
  readonly value?: unknown
  readonly file?: Buffer
}

export const failed = (code: Failure['code'], detail: Message): Outcome => ({ failure: { code, detail } })

/** How long a caller waits for the outcome. */
export const taskLimitMs = ({ kind }: Task): number =>
  ['status', 'report', 'confirm'].includes(kind) ? 45_000 : 150_000

export const maxOutcomeBytes = 32 * 1024 * 1024

export const readBounded = (stream: AsyncIterable<Buffer>): Promise<Buffer> =>
  readBody(stream, maxOutcomeBytes, () => new MessageError(systemMessages.tooLarge()))

/** One line of JSON, then the file. */
export function encodeOutcome({ file = Buffer.alloc(0), ...head }: Outcome): Buffer {
  return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), file])
}

export function decodeOutcome(bytes: Buffer): Outcome {
  const end = bytes.indexOf('\n')
  return { ...(JSON.parse(bytes.toString('utf8', 0, end)) as Outcome), file: bytes.subarray(end + 1) }
}
