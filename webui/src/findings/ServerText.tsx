/** A server's text in the reader's language, with its commands and settings as code. */
import type { Message } from '../../../messages/message.ts'
import { localize } from '../words/localize.ts'
import { codeSpans } from './code-spans.ts'

export function ServerText({ text, coded }: { readonly text: string; readonly coded: Message | undefined }) {
  return codeSpans(localize(text, coded), coded).map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>))
}
