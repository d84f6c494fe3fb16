/** `modsecurity on` as `waf`, if its rules are those of the Core Rule Set. Pure. */
import { withLineFeeds } from '../../config/values/text.ts'
import type { GuardContext, NginxGuard } from '../../import/draft/nginx-guard.ts'
import { wafMessages } from './messages/en.ts'
import { installedProfiles } from './profiles.ts'

const coreRuleSet = /(^|[/_-])(crs|coreruleset)([/_.-]|$)/i
/** The rules of modsecurity.conf-recommended, which choose the body parser. */
const stockRule = /\bid:'?20000\d\b/
/** Statements that add rules or make them stricter. */
const ownRule = /^Sec(Rule|Action|RuleScript|RemoteRules|RuleUpdateActionById)\s|^SecDefaultAction\s.*\b(deny|drop)\b/i
const maxDepth = 4

/** The statements of a text, with includes other than the Core Rule Set expanded. One that fails stays. */
function statementsOf(text: string, from: string | undefined, depth: number, context: GuardContext): string[] {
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

/** The profiles that a `SecAction` turns on, as rule 900130 of crs-setup.conf does. Empty if it does anything else. */
function profilesOf(line: string): string[] {
  const names = (/^SecAction\s+"([^"]*)"$/i.exec(line)?.[1] ?? '')
    .split(',')
    .map((action) => action.trim().replaceAll("'", ''))
    .filter((action) => !/^(id:\d+|phase:1|nolog|pass|t:none)$/.test(action))
    .map((action) => /^setvar:tx\.crs_exclusions_(\w+)=1$/i.exec(action)?.[1] ?? '')
  return names.every((name) => installedProfiles.includes(name)) ? names : []
}

export const modsecurity: NginxGuard = {
  directive: 'modsecurity',
  settings: ['modsecurity_rules', 'modsecurity_rules_file', 'modsecurity_rules_remote'],
  filter: 'waf',
  spoeHint: wafMessages.importSpoe(),
  translate,
}

function translate(
  ...[guard, scope, context]: Parameters<NginxGuard['translate']>
): ReturnType<NginxGuard['translate']> {
  const statements = scope.all('modsecurity_rules').flatMap(({ name, args: [value = ''] }) => {
    if (name === 'modsecurity_rules_remote') return [name]
    return statementsOf(name === 'modsecurity_rules' ? value : `Include ${value}`, undefined, 0, context)
  })
  const isCore = (line: string): boolean => /^Include\s/i.test(line) && coreRuleSet.test(line.replace(/^\w+\s+"?/, ''))
  const isKnown = (line: string): boolean =>
    isCore(line) || profilesOf(line).length > 0 || (ownRule.test(line) ? stockRule.test(line) : /^Sec/i.test(line))
  // The last setting counts, and those of a location come after those of its server.
  const at = statements.findLastIndex((line) => /^SecRuleEngine\s/i.test(line))
  const engine = /^\w+\s+["']?(\w+)/.exec(statements[at] ?? '')?.[1]?.toLowerCase()
  // A later file that cannot be read may turn the engine on again.
  if (engine === 'off' && statements.slice(at).every((line) => isCore(line) || /^Sec/i.test(line))) {
    context.draft.note('differs', guard, wafMessages.importEngineOff())
    return {}
  }
  if (!statements.some(isCore) || !statements.every(isKnown)) return { fault: wafMessages.importOwnRules() }
  context.draft.note('differs', guard, wafMessages.importCoreRuleSet())
  const mode = engine === undefined || engine === 'detectiononly' ? 'detect' : 'block'
  const exclusions = [...new Set(statements.flatMap(profilesOf))].map((profile) => ({ profile }))
  return { value: exclusions.length === 0 ? { mode } : { mode, exclusions } }
}
