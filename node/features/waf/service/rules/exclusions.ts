/** Exclusions: the rule actions that apply one, and the one that would allow a match. */
import { createHash } from 'node:crypto'
import type { WafExclusion } from '../../schema.ts'
import { canonicalPath } from '../../../../config/values/path.ts'
import { builtInAllowances } from '../../allowances.ts'
import { dotSegment } from '../../patterns.ts'
import { rawCopyAllowance, type Allowance } from '../../profiles.ts'
import { wafTagPattern, wafTargetPattern } from '../../values.ts'
import { profileAction } from './rule-set-profiles.ts'

const tagSyntax = new RegExp(wafTagPattern)
const targetSyntax = new RegExp(wafTargetPattern)

const collections: Readonly<Record<string, readonly string[]>> = {
  arg: ['ARGS', 'ARGS_GET', 'ARGS_POST', 'ARGS_NAMES', 'ARGS_GET_NAMES', 'ARGS_POST_NAMES'],
  header: ['REQUEST_HEADERS', 'REQUEST_HEADERS_NAMES'],
  cookie: ['REQUEST_COOKIES', 'REQUEST_COOKIES_NAMES'],
}

function splitName(text: string): readonly [string, string] {
  const colon = text.indexOf(':')
  return colon < 0 ? [text, ''] : [text.slice(0, colon), text.slice(colon)]
}

/** The actions for a rule, a tag or a profile of the rule set. `requestMatcher` tests the host and path. */
export function exclusionActions({ rule, tag, target, profile }: WafExclusion): string {
  const word = profile ?? tag
  if ((word !== undefined && !tagSyntax.test(word)) || (target !== undefined && !targetSyntax.test(target)))
    throw new Error('an exclusion was not validated')
  if (profile !== undefined) return profileAction(profile)
  const rules = tag === undefined ? `ById=${rule}` : `ByTag=${tag}`
  if (target === undefined) return `ctl:ruleRemove${rules}`
  const [kind, name] = splitName(target)
  // The engine gets header names in lower case.
  const key = kind === 'header' ? name.toLowerCase() : name
  return collections[kind]!.map((collection) => `ctl:ruleRemoveTarget${rules};${collection}${key}`).join(',')
}

/** The word by which a request selects these actions (`own-rules.ts`). It is the same in every engine. */
export function exclusionKey(actions: string): string {
  return createHash('sha256').update(actions).digest('hex').slice(0, 16)
}

export function allowancesOf(exclusion: WafExclusion): readonly Allowance[] {
  const rawCopy = exclusion.profile === undefined ? [] : [rawCopyAllowance]
  return builtInAllowances(exclusion) ?? [{ actions: [exclusionActions(exclusion)] }, ...rawCopy]
}

/** What an engine has to load for an exclusion: each list of actions that a request can select by its key. */
export function actionListsOf(exclusion: WafExclusion): string[] {
  return allowancesOf(exclusion).flatMap(({ actions }) => actions?.join(',') ?? [])
}

/**
 * A variable as events show it: `arg:comment` for `ARGS:comment`. An unusual name is left out, because it can be
 * content, such as a JSON document that was sent as a form.
 */
export function targetOf(variable: string): string {
  const [collection, name] = splitName(variable)
  const kind = Object.keys(collections).find((one) => collections[one]!.includes(collection))
  if (kind === undefined) return collection
  return targetSyntax.test(kind + name) ? kind + name : kind
}

/** The narrowest exclusion that allows a match; null: none can be limited to this path. */
export function exclusionFor(rule: number, target: string | undefined, path: string): WafExclusion | null {
  if (!/^\/[!-~]{0,511}$/.test(path) || path.includes('#') || dotSegment.test(canonicalPath(path))) return null
  return target !== undefined && targetSyntax.test(target) ? { rule, path, target } : { rule, path }
}
