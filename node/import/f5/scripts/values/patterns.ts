/** Glob patterns and regular expressions. */
import { asString, compound, constantOf, quote, simple, stringOperand, unsupported, type Code } from './code.ts'

export function globTest(pattern: Code, subject: Code): Code {
  const [, before, text, after] = /^(\*?)([^*?[\\]*)(\*?)$/.exec(pattern.constant ?? '?') ?? []
  if (text === undefined) return simple('boolean', `globMatch(${asString(pattern)}, ${asString(subject)})`)
  if (before === '' && after === '') return compound('boolean', `${stringOperand(subject)} === ${quote(text)}`)
  const method = before === '' ? 'startsWith' : after === '' ? 'endsWith' : 'includes'
  return simple('boolean', `${stringOperand(subject)}.${method}(${quote(text)})`)
}

/**
 * Accepts only the syntax that means the same in Tcl and JavaScript.
 * @param usesMatch the matched text is used. Tcl prefers the longest match, and JavaScript the first alternative.
 */
export function regularExpression(pattern: Code | undefined, flags = '', usesMatch = false): string {
  const source = constantOf(pattern).replace(/^\(\?i\)/, '')
  const allFlags = [...new Set(`s${flags}${source === pattern!.constant ? '' : 'i'}`)].join('')
  const syntax = source.replaceAll(/\\[dDsSwWnrt\W_]/g, 'x')
  if (/\\|\[\^?\]|\[[^\]]*\[[:.=]|\(\?[^:=!]/.test(syntax)) unsupported()
  if (usesMatch && /\||[*+?}]\?|\)[*+?{]/.test(syntax.replaceAll(/\[[^\]]*\]/g, 'x'))) unsupported()
  try {
    return `new RegExp(${quote(source)}, '${new RegExp(source, allFlags).flags}')`
  } catch {
    return unsupported()
  }
}
