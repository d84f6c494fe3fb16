/** An error for a refused request: a stable code, and a message with advice. */
import { MessageError, type Message } from '../../messages/message.ts'
import { verbatim } from '../../messages/en/common.ts'
import type { Problem } from '../../node/config/schema/document.ts'

const statuses = {
  'invalid-request': 400,
  'not-found': 404,
  busy: 409,
  'wrong-signature': 422,
  'wrong-bundle': 422,
  downgrade: 409,
  'no-bundle': 409,
  'no-rollback': 409,
  'too-large': 413,
  'disk-full': 507,
  'node-silent': 503,
  failed: 500,
} as const

export type RefusalCode = keyof typeof statuses

export class Refusal extends MessageError {
  readonly code: RefusalCode
  /** The fields at fault, if the refusal is about fields. */
  readonly problems: readonly Problem[] | undefined
  constructor(code: RefusalCode, message: Message | string, problems?: readonly Problem[]) {
    super(verbatim(message))
    this.problems = problems
    this.code = code
  }

  get status(): number {
    return statuses[this.code]
  }
}
