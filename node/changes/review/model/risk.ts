/** What a feature reports of a setting that harms some applications. Its finder is listed in `features/assessments.ts`. */
import type { Message } from '../../../../messages/message.ts'

export interface Risk {
  readonly object: string
  /** A JSON pointer into the document. */
  readonly field: string
  /** It has no names of objects, so that a rename does not report the risk again. */
  readonly identity: string
  readonly message: Message
}
