/** The guards of a request in one form, so that they can be shown and compared wherever they are set. Pure. */
import type { AppliedFilter, Owner } from '../../config/filters/resolve.ts'
import type { Listener, Route } from '../../config/schema/document.ts'
import { inspectedPart } from '../../features/assessments.ts'
import {
  certificateGuard,
  concurrencyGuard,
  decisionOf,
  isGuardFilter,
  weakenedFields,
  type GuardName,
} from '../../features/guards.ts'
import { addressRulesOf, refusingList, type AddressSettings } from '../../traffic/proxy/guards/address-rules.ts'
import type { Decision, GuardClient, GuardContext } from '../../traffic/proxy/guards/guard.ts'
import type { Prefixes } from './clients.ts'

type GuardKind =
  | GuardName
  | 'blocked'
  | 'blockedGeo'
  | 'certificate'
  | 'subject'
  | 'claim'
  | 'concurrency'
  | 'condition'
  | 'wafBody'
  | 'wafSetting'

interface Rule {
  readonly kind: GuardKind
  /** Guards of one kind with different keys cannot replace each other. */
  readonly key?: string
  /** What it allows, or for the `blocked` kinds what it refuses. */
  readonly values?: readonly string[]
  /** The setting that it is a part of, for comparisons. */
  readonly filter?: AppliedFilter<GuardName>
  /** A WAF that does not inspect the body. */
  readonly skipsBody?: boolean
  /** It needs a certificate, and the client has no TLS. */
  readonly lacksTls?: boolean
  /** Set where the client's address decides: it is refused, or the guard lets it through unchecked. */
  readonly verdict?: 'refuses' | 'admits' | undefined
}

interface Origin {
  /** Such as `listeners/web/routes/shop`, or the id of a layer. */
  readonly setting: string
  /** It is another name's guard, which unknown hosts get. */
  readonly isDerived: boolean
}

export type Guard = Rule & Origin

/** One sample request on one route. */
export interface SampleContext extends GuardContext {
  readonly listener: Listener
  readonly route: Route | undefined
  readonly client: GuardClient
  readonly host: string
  readonly path: string
}

const restricting: ReadonlySet<GuardKind> = new Set(['deny', 'access', 'auth', 'certificate', 'spiffe', 'condition'])

/** Whether a guard admits only chosen clients, and this one is not among them by its address. */
export const restricts = ({ kind, verdict }: Guard): boolean => restricting.has(kind) && verdict !== 'admits'

/** The key of such a guard is the rule's number. */
export const isOfRule = ({ kind, key }: Guard): boolean => kind === 'deny' && key !== undefined

/** Whether a guard limits an amount. */
export const isLimit = ({ kind }: Guard): boolean =>
  kind === 'rateLimit' || kind === 'concurrency' || kind === 'maxRequestBodyBytes'

/** Each list is judged by itself, so that the loss of one shows although another one refuses the client too. */
function addressRules(settings: AddressSettings, { client, accessList }: SampleContext): Rule[] {
  const { allowSources = [], denySources = [], allowLists = [], denyLists = [] } = settings
  const rules: Rule[] = []
  const add = (rule: Rule, part: AddressSettings): void => {
    if (rule.values!.length === 0) return
    const isAdmitted = refusingList(addressRulesOf(part, accessList), client.addressText) === ''
    rules.push({ ...rule, verdict: isAdmitted ? 'admits' : 'refuses' })
  }
  add({ kind: 'access', values: [...allowLists, ...allowSources] }, { allowSources, allowLists })
  add({ kind: 'blocked', values: denySources }, { denySources })
  for (const key of denyLists) add({ kind: 'blocked', key, values: [key] }, { denyLists: [key] })
  return rules
}

const exemption = (decision: Decision): Rule['verdict'] => (decision === 'admit' ? 'admits' : undefined)

/** A certificate guard admits only a request that gets a redirect, which needs none. */
const withCertificate = (rules: readonly Rule[], decision: Decision): Rule[] =>
  decision === 'admit' ? [] : rules.map((rule) => ({ ...rule, lacksTls: decision === 'refuse' }))

const decide = (filter: AppliedFilter<GuardName>, context: SampleContext): Decision =>
  decisionOf(filter, context)(context.client)

type Reader<Name extends GuardName> = (filter: AppliedFilter<Name>, context: SampleContext) => Rule[]

/** The parts of each setting that are shown. The type makes a new guard field fail to compile until it is listed here. */
const readers: { readonly [Name in GuardName]: Reader<Name> } = {
  deny: () => [{ kind: 'deny', verdict: 'refuses' }],
  access(filter, context) {
    const { clientAuthority, certificateOptional, subjectRegex, maxRequestsPerSource } = filter.settings
    const ofCertificate: Rule[] = []
    if (clientAuthority !== undefined && !certificateOptional)
      ofCertificate.push({ kind: 'certificate', values: [clientAuthority] })
    if (subjectRegex !== undefined) ofCertificate.push({ kind: 'subject', values: [subjectRegex] })
    const rules = [
      ...addressRules(filter.settings, context),
      ...withCertificate(ofCertificate, certificateGuard.prepare(filter, context)(context.client)),
    ]
    if (maxRequestsPerSource === undefined) return rules
    const verdict = exemption(concurrencyGuard.prepare(filter, context)(context.client))
    return [...rules, { kind: 'concurrency', verdict }]
  },
  auth(filter, context) {
    const { settings } = filter
    const verdict = exemption(decide(filter, context))
    const required = settings.claims.map((claim): Rule => {
      const alone: AppliedFilter<'auth'> = { ...filter, settings: { ...settings, claims: [claim] } }
      return { kind: 'claim', key: claim.name, values: claim.values, filter: alone, verdict }
    })
    return [{ kind: 'auth', key: settings.provider ?? '', verdict }, ...required]
  },
  spiffe: (filter, context) =>
    withCertificate([{ kind: 'spiffe', values: filter.settings.allow ?? [] }], decide(filter, context)),
  geo({ settings: { allowCountries, allowAsns, denyCountries, denyAsns } }) {
    const rules: Rule[] = [
      { kind: 'geo', values: [...allowCountries, ...allowAsns.map((asn) => `AS${asn}`)] },
      { kind: 'blockedGeo', values: [...denyCountries, ...denyAsns.map((asn) => `AS${asn}`)] },
    ]
    return rules.filter(({ values }) => values!.length > 0)
  },
  // Maintenance ends, so the content behind it counts as served.
  maintenance: (filter, context) => [{ kind: 'maintenance', verdict: exemption(decide(filter, context)) }],
  ban: (filter, context) => [{ kind: 'ban', verdict: exemption(decide(filter, context)) }],
  challenge: (filter, context) => [{ kind: 'challenge', verdict: exemption(decide(filter, context)) }],
  rateLimit: (filter, context) => [{ kind: 'rateLimit', verdict: exemption(decide(filter, context)) }],
  maxRequestBodyBytes: () => [{ kind: 'maxRequestBodyBytes' }],
  scripts: ({ settings: names }) => names.map((key) => ({ kind: 'scripts', key })),
  waf(filter, context) {
    if (decide(filter, context) === 'admit') return []
    const { listener, route, host, path } = context
    const own = (route === undefined ? listener.defaultPoolWafExclusions : route.wafExclusions) ?? []
    const inspected = inspectedPart([...filter.settings.exclusions, ...own], host, path)
    return inspected === 'nothing' ? [] : [{ kind: 'waf', skipsBody: inspected === 'head' }]
  },
}

const rulesOf = <Name extends GuardName>(filter: AppliedFilter<Name>, context: SampleContext): Rule[] =>
  readers[filter.name](filter, context)

export const originOf = (listener: Listener, route?: Route): Origin => ({
  setting: `listeners/${listener.name}${route === undefined ? '' : `/routes/${route.name}`}`,
  isDerived: false,
})

function originOfOwner(owner: Owner, { listener, route }: SampleContext): Origin {
  if (typeof owner === 'object') return { setting: owner.id, isDerived: owner.isDerived }
  return originOf(listener, owner === 'route' ? route : undefined)
}

/** The guards that act before a request is read. */
export function connectionGuards(isPassthrough: boolean, context: SampleContext): Guard[] {
  const { listener } = context
  const { allow: allowLists, deny: denyLists, tls } = listener
  const rules = addressRules({ allowLists, denyLists }, context).map((rule): Rule => ({ key: 'connections', ...rule }))
  if (!isPassthrough && tls?.clientAuth?.mode === 'required')
    rules.push({ kind: 'certificate', values: [tls.clientAuth.authority ?? ''] })
  return rules.map((rule) => ({ ...rule, ...originOf(listener) }))
}

export function requestGuards(filters: readonly AppliedFilter[], context: SampleContext): Guard[] {
  return filters.filter(isGuardFilter).flatMap((filter) => {
    const rules = rulesOf(filter, context)
    return (filter.requiredBy ?? [filter.owner]).flatMap((owner) =>
      rules.map((rule) => ({ filter, ...rule, ...originOfOwner(owner, context) })),
    )
  })
}

/** The address lists that the guards of a listener, route, site or path read. */
export function prefixesOf(
  { access, ban, challenge, maintenance }: Pick<Route, 'access' | 'maintenance' | 'ban' | 'challenge'>,
  lists: ReadonlyMap<string, Prefixes>,
): Prefixes[] {
  const { allowSources, denySources, authExempt, limitExempt, allowLists = [], denyLists = [] } = access ?? {}
  const named = [...allowLists, ...denyLists].map((name) => lists.get(name))
  return [
    allowSources,
    denySources,
    authExempt,
    limitExempt,
    ban?.exempt,
    challenge?.exempt,
    maintenance?.allow,
    ...named,
  ].filter((list): list is Prefixes => list !== undefined && list.length > 0)
}

/** The fields whose weakening is the loss of a guard. Other fields only tune it, or the samples show their effect. */
const comparedFields: Partial<Record<GuardKind, readonly string[]>> = {
  subject: ['subjectRegex'],
  concurrency: ['maxRequestsPerSource'],
  claim: ['claims'],
  spiffe: ['allow'],
  geo: ['allowCountries', 'allowAsns'],
  blockedGeo: ['denyCountries', 'denyAsns'],
  rateLimit: ['requests'],
  maxRequestBodyBytes: ['maxRequestBodyBytes'],
  wafSetting: ['anomalyThreshold', 'paranoiaLevel', 'failurePolicy', 'oversizedBody', 'maxInspectedBytes'],
}

/** The compared fields in which `other` is weaker than `guard`. */
export function lostFields(guard: Guard, other: Guard): string[] {
  const compared = comparedFields[guard.kind]
  if (compared === undefined) return []
  return weakenedFields(guard.filter!, other.filter!).filter((field) => compared.includes(field))
}

/** Whether `other` refuses all that `guard` does, apart from their keys. */
export function isAsStrict(other: Guard, guard: Guard): boolean {
  if (other.kind !== guard.kind || other.verdict === 'admits') return false
  // The handshake of a listener can require a certificate too, and is no filter.
  if (guard.kind === 'certificate') return other.values![0] === guard.values![0]
  return lostFields(guard, other).length === 0
}
