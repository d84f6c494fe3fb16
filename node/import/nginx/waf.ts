/** `modsecurity on` as `waf`, if its rules are those of the Core Rule Set. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'
import { withLineFeeds } from '../../config/values/text.ts'
import type { Context } from './context.ts'
import type { Directive } from './lines.ts'
import type { Scope } from './scope.ts'

export const wafDirectives = ['modsecurity_rules', 'modsecurity_rules_file', 'modsecurity_rules_remote']

const coreRuleSet = /(^|[/_-])(crs|coreruleset)([/_.-]|$)/i
/** The rules of modsecurity.conf-recommended, which choose the body parser. */
const stockRule = /\bid:'?20000\d\b/
const maxDepth = 4

/** The statements of a text, with includes other than the Core Rule Set expanded. One that fails stays. */
function statementsOf(text: string, from: string | undefined, depth: number, context: Context): string[] {
  const lines = withLineFeeds(text).replaceAll('\\\n', ' ').split('\n')
  context.budget.left -= lines.length / 16 + 1
  return lines.flatMap((written) => {
    const line = written.trim()
    const path = /^Include\s+"?([^"]+)"?$/i.exec(line)?.[1]
    if (path === undefined) return /^(#|$)/.test(line) ? [] : [line]
    if (coreRuleSet.test(path) || depth === maxDepth || context.budget.left < 0) return [line]
    const found = context.files.read(path, from)
    return typeof found === 'string'
      ? [line]
      : found.flatMap((one) => statementsOf(one.text, one.path, depth + 1, context))
  })
}

/** The mode of `waf`, or why the rules cannot be translated. */
export function wafModeFor(guard: Directive, scope: Scope, context: Context): string | Message {
  const statements = wafDirectives
    .flatMap((name) => scope.all(name))
    .flatMap(({ name, args: [value = ''] }) => {
      if (name === 'modsecurity_rules_remote') return [name]
      return statementsOf(name === 'modsecurity_rules' ? value : `Include ${value}`, undefined, 0, context)
    })
  const isCore = (line: string): boolean => /^Include\s/i.test(line) && coreRuleSet.test(line.replace(/^\w+\s+"?/, ''))
  const isKnown = (line: string): boolean =>
    isCore(line) ||
    (/^Sec(Rule|Action|RuleScript|RemoteRules)\s/i.test(line) ? stockRule.test(line) : /^Sec/i.test(line))
  if (!statements.some(isCore) || !statements.every(isKnown)) return importsMessages.ownWafRules()
  context.draft.note('differs', guard, importsMessages.coreRuleSet())
  return statements.some((line) => /^SecRuleEngine\s+"?On\b/i.test(line)) ? 'block' : 'detect'
}
