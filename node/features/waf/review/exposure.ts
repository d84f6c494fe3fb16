/** What an exclusion would open if an attacker had caused it. Pure. */
import type { RequestShape } from '../filter/protocol.ts'
import type { WafExclusion } from '../schema.ts'
import { minorRules, profileOf } from './needs.ts'

const methodRule = 911_100
const credentialField =
  /^arg:(?:.*[._[-])?(?:(?:wp)?(?:user(?:_?name)?|login|e?mail|pass(?:w(?:or)?d)?|pwd)|log|uid)\d?\]?$/i
const signInPath = /[/_-](?:log|sign)[_-]?[io]n(?:\.\w+)?\/?$/i

/** Whether the exclusion leaves every attack rule on, and every body inspected. */
const isHarmless = ({ rule = 0, maxInspectedBytes }: WafExclusion): boolean =>
  maxInspectedBytes !== undefined || rule === methodRule || minorRules.has(rule)

/** Whether the exclusion covers only the transfers of git or of a registry, or uploads that no form can send. */
export function isOnlyForUploads(need: WafExclusion, shape: RequestShape): boolean {
  if (need.profile !== undefined) return need.profile === 'git' || need.profile === 'registry'
  if (!/[^/*]/.test(need.pathPattern ?? need.path ?? '')) return false
  if (profileOf(shape) !== undefined) return true
  return isHarmless(need) || (need.files === true && need.method === 'PUT')
}

/** Whether the exclusion covers a user name or a password, going by the usual names of fields and paths. */
export function opensSignIn(need: WafExclusion): boolean {
  const field = need.freeText ?? need.target ?? ''
  if (field.includes(':')) return credentialField.test(field)
  return !isHarmless(need) && signInPath.test(need.pathPattern ?? need.path ?? '')
}
