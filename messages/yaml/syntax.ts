/** Messages for YAML syntax errors, by the parser's error code. Shared by the node and the console's editor. */
import type { ErrorCode, YAMLError } from 'yaml'
import { configMessages } from '../en/config.ts'
import type { Message } from '../message.ts'

const messageByCode: Partial<Record<ErrorCode, (params: { readonly detail: string }) => Message>> = {
  BAD_INDENT: configMessages.yamlBadIndentation,
  TAB_AS_INDENT: configMessages.yamlTab,
  MISSING_CHAR: configMessages.yamlMissingCharacter,
  BLOCK_AS_IMPLICIT_KEY: configMessages.yamlNestedKey,
  BLOCK_IN_FLOW: configMessages.yamlBlockInFlow,
  MULTILINE_IMPLICIT_KEY: configMessages.yamlMultilineKey,
  BAD_SCALAR_START: configMessages.yamlNeedsQuotes,
  BAD_DQ_ESCAPE: configMessages.yamlBadEscape,
  TAG_RESOLVE_FAILED: configMessages.yamlUnknownTag,
}

/** `text` is the YAML in which the parser found the error. */
export function syntaxMessage({ code, message, pos }: YAMLError, text: string): Message {
  if (code === 'BAD_ALIAS' && text[pos[0]] === '*') return configMessages.yamlUnquotedStar()
  const detail = (message.split('\n', 1)[0] ?? '').slice(0, 300)
  if (/^Unresolved tag: !(env|file)$/.test(detail)) return configMessages.yamlReference()
  // The parser has no code of its own for an unclosed bracket.
  if (detail.endsWith('end with a ]')) return configMessages.yamlUnclosedList({ detail })
  if (detail.endsWith('end with a }')) return configMessages.yamlUnclosedObject({ detail })
  return (messageByCode[code] ?? configMessages.yamlSyntax)({ detail })
}
