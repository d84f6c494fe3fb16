/** Splits a server's text at the backticks that mark commands and settings. Pure. */
import type { Message, Parameter } from '../../../messages/message.ts'

function hasBacktick(parameter: Parameter): boolean {
  if (typeof parameter !== 'object') return String(parameter).includes('`')
  return ('code' in parameter ? Object.values(parameter.params) : parameter).some(hasBacktick)
}

/**
 * The parts at odd positions are code. Only a catalog can mark code: a text without a message, or with a backtick in a
 * parameter, such as a server's response, stays one part.
 */
export function codeSpans(text: string, message: Message | undefined): string[] {
  const parts = text.split('`')
  return message === undefined || hasBacktick(message) || parts.length % 2 === 0 ? [text] : parts
}
