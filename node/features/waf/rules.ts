/** Rules for the settings of the web application firewall. */
import { wafMessages } from './messages/en.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import type { FeatureRules, MemoryNeed } from '../../config/rules/feature.ts'
import { coded } from '../../../messages/message.ts'
import { exclusionLists } from './exclusion-lists.ts'
import { mayServe } from './exclusion-host.ts'
import { wafEngineDefaults } from './values.ts'

/** Each rule set has its own engine processes. */
const maxRuleSets = 4
/** A low estimate for an engine process with its rules. */
const engineBytes = 64 * 1024 * 1024

export const wafRules: FeatureRules = { check: checkWaf, submissionErrors, warnings, memory }

function memory(document: ConfigurationDocument): MemoryNeed[] {
  const ruleSets = new Set(usesOf(document, 'waf').map(({ settings }) => settings.ruleSet))
  const { processes } = document.wafEngine ?? wafEngineDefaults
  return [{ field: '/wafEngine/processes', bytes: ruleSets.size * processes * engineBytes }]
}

function checkWaf(document: ConfigurationDocument, out: ProblemList): void {
  const ruleSets = new Set<string | undefined>()
  for (const { settings, field } of usesOf(document, 'waf')) {
    if (!ruleSets.has(settings.ruleSet) && ruleSets.add(settings.ruleSet).size > maxRuleSets)
      out.add(`${field}/ruleSet`, wafMessages.tooManyRuleSets({ limit: maxRuleSets }))
  }
  for (const { exclusions, field } of exclusionLists(document)) {
    for (const [i, { rule, tag, path }] of exclusions.entries()) {
      if ((rule === undefined) === (tag === undefined)) out.add(`${field}/${i}`, wafMessages.ruleOrTag())
      if (path !== undefined && /[?#]/.test(path)) out.add(`${field}/${i}/path`, wafMessages.pathOnly())
    }
  }
}

/** The exclusions whose path has `*`, which is not a wildcard. `key` identifies one across revisions. */
export function wildcardExclusions(document: ConfigurationDocument): { key: string; field: string; path: string }[] {
  return exclusionLists(document).flatMap(({ listener, exclusions, field }) =>
    exclusions.flatMap(({ path }, index) =>
      path?.includes('*') === true ? [{ key: `${listener.name} ${path}`, field: `${field}/${index}/path`, path }] : [],
    ),
  )
}

function submissionErrors(document: ConfigurationDocument, current?: ConfigurationDocument): Problem[] {
  const known = new Set(current === undefined ? [] : wildcardExclusions(current).map(({ key }) => key))
  return wildcardExclusions(document)
    .filter(({ key }) => !known.has(key))
    .map(({ field }) => ({ field, ...coded('message', wafMessages.pathWildcard()) }))
}

function warnings(document: ConfigurationDocument): Problem[] {
  return exclusionLists(document).flatMap(({ exclusions, field, route, settings }) => {
    if (settings === undefined && exclusions.length > 0)
      return [{ field, ...coded('message', wafMessages.exclusionsUnused()) }]
    return exclusions.flatMap((exclusion, i) =>
      mayServe(route?.hosts ?? [], exclusion)
        ? []
        : [{ field: `${field}/${i}/host`, ...coded('message', wafMessages.hostNotServed({ host: exclusion.host! })) }],
    )
  })
}
