/** Rules for the settings of the web application firewall. */
import { wafMessages } from './messages/en.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import type { FeatureRules, MemoryNeed } from '../../config/rules/feature.ts'
import { coded } from '../../../messages/message.ts'
import { exclusionLists } from './exclusion-lists.ts'
import { mayServe } from './exclusion-host.ts'
import { dotSegment } from './patterns.ts'
import { standardProfiles } from './profiles.ts'
import type { WafExclusion } from './schema.ts'
import { wafEngineDefaults, wafExclusionKinds } from './values.ts'

/** Each rule set has its own engine processes. */
const maxRuleSets = 4
/** A low estimate for an engine process with its rules. */
const engineBytes = 64 * 1024 * 1024
/** These headers decide how the rest of a request is read. */
const structuralHeader = /^header:(?:content-(?:type|length|encoding)|transfer-encoding|connection|cookie|host)$/i

export const wafRules: FeatureRules = { check: checkWaf, submissionErrors, warnings, memory }

function memory(document: ExpandedDocument): MemoryNeed[] {
  const ruleSets = new Set(usesOf(document, 'waf').map(({ settings }) => settings.ruleSet))
  const { processes } = document.wafEngine ?? wafEngineDefaults
  return [{ field: '/wafEngine/processes', bytes: ruleSets.size * processes * engineBytes }]
}

function checkWaf(document: ExpandedDocument, out: ProblemList): void {
  const ruleSets = new Set<string | undefined>()
  for (const { settings, field } of usesOf(document, 'waf')) {
    if (!ruleSets.has(settings.ruleSet) && ruleSets.add(settings.ruleSet).size > maxRuleSets)
      out.add(`${field}/ruleSet`, wafMessages.tooManyRuleSets({ limit: maxRuleSets }))
  }
  for (const { exclusions, field } of exclusionLists(document))
    for (const [i, exclusion] of exclusions.entries()) checkExclusion(exclusion, `${field}/${i}`, out)
}

function checkExclusion(exclusion: WafExclusion, field: string, out: ProblemList): void {
  const { rule, tag, target, path, pathPattern, freeText = '' } = exclusion
  if (wafExclusionKinds.filter((kind) => exclusion[kind]).length !== 1) out.add(field, wafMessages.ruleOrTag())
  else if (target !== undefined && (rule ?? tag) === undefined)
    out.add(`${field}/target`, wafMessages.targetNeedsRule())
  for (const key of ['path', 'pathPattern'] as const)
    if (/[?#]/.test(exclusion[key] ?? '')) out.add(`${field}/${key}`, wafMessages.pathOnly())
  if (dotSegment.test(pathPattern ?? '')) out.add(`${field}/pathPattern`, wafMessages.neverMatches())
  // Stored documents can have such a path with a rule or a tag.
  if ((rule ?? tag) === undefined && dotSegment.test(path ?? '')) out.add(`${field}/path`, wafMessages.neverMatches())
  if (path !== undefined && pathPattern !== undefined) out.add(`${field}/pathPattern`, wafMessages.pathOrPattern())
  if (/[^/]\*|\*[^/]/.test(pathPattern ?? '')) out.add(`${field}/pathPattern`, wafMessages.wholeSegment())
  if (/\*[^.[\]]*\*/.test(freeText)) out.add(`${field}/freeText`, wafMessages.oneWildcard())
  if (structuralHeader.test(freeText)) out.add(`${field}/freeText`, wafMessages.notFreeText())
}

/** The exclusions whose path has `*`, which is not a wildcard. `key` identifies one across revisions. */
export function wildcardExclusions(document: ExpandedDocument): { key: string; field: string; path: string }[] {
  return exclusionLists(document).flatMap(({ listener, site, exclusions, field }) =>
    exclusions.flatMap(({ path }, index) =>
      path?.includes('*') === true
        ? [{ key: `${listener?.name ?? `sites/${site!.name}`} ${path}`, field: `${field}/${index}/path`, path }]
        : [],
    ),
  )
}

function submissionErrors(document: ExpandedDocument, current?: ExpandedDocument): Problem[] {
  const known = new Set(current === undefined ? [] : wildcardExclusions(current).map(({ key }) => key))
  const wildcards = wildcardExclusions(document)
    .filter(({ key }) => !known.has(key))
    .map(({ field }) => ({ field, ...coded('message', wafMessages.pathWildcard()) }))
  return [...wildcards, ...unknownProfiles(document)]
}

/** Only an engine knows the profiles of an uploaded rule set, and it reports a missing one in the status. */
function unknownProfiles(document: ExpandedDocument): Problem[] {
  const available = standardProfiles.join(', ')
  return exclusionLists(document)
    .filter(({ settings }) => settings !== undefined && settings.ruleSet === undefined)
    .flatMap(({ exclusions, field }) =>
      exclusions.flatMap(({ profile: name }, i) =>
        name === undefined || standardProfiles.includes(name)
          ? []
          : [{ field: `${field}/${i}/profile`, ...coded('message', wafMessages.profileMissing({ name, available })) }],
      ),
    )
}

function warnings(document: ExpandedDocument): Problem[] {
  return exclusionLists(document).flatMap(({ exclusions, field, route, site, settings }) => {
    if (settings === undefined && exclusions.length > 0)
      return [{ field, ...coded('message', wafMessages.exclusionsUnused()) }]
    return exclusions.flatMap((exclusion, i) => {
      const limit = settings!.maxInspectedBytes
      if ((exclusion.maxInspectedBytes ?? Infinity) <= limit)
        return [
          { field: `${field}/${i}/maxInspectedBytes`, ...coded('message', wafMessages.limitNotHigher({ limit })) },
        ]
      return mayServe((route ?? site)?.hosts ?? [], exclusion)
        ? []
        : [{ field: `${field}/${i}/host`, ...coded('message', wafMessages.hostNotServed({ host: exclusion.host! })) }]
    })
  })
}
