/** The three guards in an `access` setting: address lists, client certificates and concurrent requests. Pure. */
import type { Settings } from '../../config/filters/resolve.ts'
import { addressRulesOf, refusingList } from '../../traffic/proxy/guards/address-rules.ts'
import {
  allowsMore,
  exempting,
  fieldsWhere,
  hasMore,
  needingCertificate,
  type Decision,
  type Guard,
} from '../../traffic/proxy/guards/guard.ts'

type Access = Settings<'access'>
type CertificateField = 'clientAuthority' | 'certificateOptional' | 'subjectRegex' | 'maxIntermediates'
type ConcurrencyField = 'maxRequestsPerSource' | 'limitExempt' | 'limitGroup'

const allowedBy = ({ allowSources, allowLists = [] }: Access): string[] => [...allowSources, ...allowLists]

export const addressGuard: Guard<'access'> = {
  prepare({ settings }, { accessList }) {
    const rules = addressRulesOf(settings, accessList)
    return ({ addressText }) => (refusingList(rules, addressText) === '' ? 'admit' : 'refuse')
  },
  weakenedFields({ settings: before }, { settings: after }) {
    const isWider = allowsMore(allowedBy(after), allowedBy(before))
    // The guard of `auth` compares `authExempt`.
    return fieldsWhere<Omit<Access, CertificateField | ConcurrencyField | 'authExempt'>>({
      allowSources: isWider,
      allowLists: isWider,
      denySources: hasMore(before.denySources, after.denySources),
      denyLists: hasMore(before.denyLists, after.denyLists),
    })
  },
}

/** A subject cannot match without a certificate, so `subjectRegex` overrides `certificateOptional`. */
export const requiresCertificate = ({ clientAuthority, certificateOptional, subjectRegex }: Access): boolean =>
  clientAuthority !== undefined && (!certificateOptional || subjectRegex !== undefined)

export const certificateGuard: Guard<'access'> = {
  prepare(filter, context) {
    if (filter.settings.clientAuthority === undefined) return () => 'admit'
    if (requiresCertificate(filter.settings)) return needingCertificate(filter, context)
    return ({ connection }) => (connection.tls === undefined ? 'admit' : 'unknown')
  },
  weakenedFields({ settings: before }, { settings: after }) {
    if (before.clientAuthority === undefined) return []
    return fieldsWhere<Pick<Access, CertificateField>>({
      clientAuthority: after.clientAuthority !== before.clientAuthority,
      certificateOptional: requiresCertificate(before) && !requiresCertificate(after),
      subjectRegex: before.subjectRegex !== undefined && after.subjectRegex !== before.subjectRegex,
      maxIntermediates: (after.maxIntermediates ?? Infinity) > (before.maxIntermediates ?? Infinity),
    })
  },
}

export const concurrencyGuard: Guard<'access'> = {
  prepare: ({ settings: { maxRequestsPerSource, limitExempt } }) =>
    maxRequestsPerSource === undefined ? () => 'admit' : exempting(limitExempt, 'unknown'),
  weakenedFields({ settings: before }, { settings: after }) {
    if (before.maxRequestsPerSource === undefined) return []
    return fieldsWhere<Pick<Access, ConcurrencyField>>({
      maxRequestsPerSource: (after.maxRequestsPerSource ?? Infinity) > before.maxRequestsPerSource,
      limitExempt: hasMore(after.limitExempt, before.limitExempt),
      limitGroup: after.limitGroup !== before.limitGroup,
    })
  },
}

const parts = [addressGuard, certificateGuard, concurrencyGuard]

/** The whole setting. */
export const accessGuard: Guard<'access'> = {
  prepare(filter, context) {
    const decisions = parts.map((part) => part.prepare(filter, context))
    return (client) => {
      let result: Decision = 'admit'
      for (const decide of decisions) {
        const decision = decide(client)
        if (decision === 'refuse') return decision
        if (decision === 'unknown') result = decision
      }
      return result
    }
  },
  weakenedFields: (before, after) => parts.flatMap((part) => part.weakenedFields(before, after)),
}
