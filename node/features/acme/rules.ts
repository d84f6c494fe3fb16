/** What ACME settings must fulfil beyond their shape, and the choices that they leave open. Pure. */
import { checkUnique } from '../../config/rules/unique-names.ts'
import { acmeMessages } from './messages/en.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { AcmeCertificate, AcmeChallengeType, AcmeDnsProvider, AcmeSettings } from './schema.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import { isDisabled, openListeners } from '../../config/schema/effective.ts'
import type { ExpandedDocument, Listener, Problem } from '../../config/schema/document.ts'
import { readHost } from '../../config/values/host-name.ts'
import { canonicalName, zoneOf } from '../../config/values/zone-name.ts'
import { unknownName } from '../../config/rules/wording.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'

type Named = { readonly name: string }
type Endpoint = Pick<Listener, 'protocol' | 'port'>

/** The listeners that respond to a challenge. */
export const challengeProtocols = { 'http-01': 'http', 'tls-alpn-01': 'https', 'dns-01': 'dns' } as const

const isWildcard = (host: string): boolean => host.startsWith('*.')

/** The account or DNS provider that a certificate names, or the only one. */
export function chosen<Item extends Named>(items: readonly Item[], name: string | undefined): Item | undefined {
  if (name === undefined) return items.length === 1 ? items[0] : undefined
  return items.find((item) => item.name === name)
}

/**
 * A certificate's challenge; undefined if nothing could respond. Listeners on the ports that CAs use come first.
 * Other ports count too, because a router may forward to them.
 */
export function challengeOf(
  {
    challenge,
    challengeZone,
    dnsProvider,
    hosts,
  }: Pick<AcmeCertificate, 'challenge' | 'challengeZone' | 'dnsProvider' | 'hosts'>,
  listeners: readonly Endpoint[],
): AcmeChallengeType | undefined {
  if (challenge !== undefined) return challenge
  if ((dnsProvider ?? challengeZone) !== undefined || hosts.some(isWildcard)) return 'dns-01'
  if (listeners.some(({ protocol, port }) => protocol === 'http' && port === 80)) return 'http-01'
  if (listeners.some(({ protocol, port }) => protocol === 'https' && port === 443)) return 'tls-alpn-01'
  if (listeners.some(({ protocol }) => protocol === 'http')) return 'http-01'
  return listeners.some(({ protocol }) => protocol === 'https') ? 'tls-alpn-01' : undefined
}

/** The challenge of a valid document's certificate. Disabled listeners count only if no other could respond. */
export const activeChallengeOf = (certificate: AcmeCertificate, document: ExpandedDocument): AcmeChallengeType =>
  challengeOf(certificate, openListeners(document)) ?? challengeOf(certificate, document.listeners)!

/** Whether `dns` listeners publish the DNS-01 records: in `challengeZone`, or in the `gslb` zones of all hosts. */
export function usesOwnZones(
  { challengeZone, dnsProvider, hosts }: Pick<AcmeCertificate, 'challengeZone' | 'dnsProvider' | 'hosts'>,
  { gslb }: Pick<ExpandedDocument, 'gslb'>,
): boolean {
  if (challengeZone !== undefined) return true
  if (dnsProvider !== undefined || gslb === undefined) return false
  const zones = new Set(gslb.zones.map(({ name }) => canonicalName(name)))
  return hosts.every((host) => zoneOf(challengeName(host), zones) !== undefined)
}

/** The name of a host's DNS-01 record (RFC 8555 §8.4). */
export const challengeName = (host: string): string => `_acme-challenge.${baseOf(host)}`

/** Adds a problem for every rule that the document breaks. */
export const acmeRules: FeatureRules = {
  check: checkAcme,
  warnings: unreachableChallenges,
  standaloneErrors: ({ acme }) =>
    acme === undefined ? [] : [{ field: '/acme', message: acmeMessages.needsCluster().text }],
}

function unreachableChallenges(document: ExpandedDocument): Problem[] {
  if (document.acme === undefined || !document.listeners.some(isDisabled)) return []
  const open = new Set(openListeners(document).map(({ protocol }) => protocol))
  return document.acme.certificates.flatMap((certificate, at) => {
    const protocol = challengeProtocols[activeChallengeOf(certificate, document)]
    if (open.has(protocol) || (protocol === 'dns' && !usesOwnZones(certificate, document))) return []
    return { field: `/acme/certificates/${at}`, ...coded('message', acmeMessages.listenersDisabled({ protocol })) }
  })
}

function checkAcme(document: ExpandedDocument, out: ProblemList): void {
  const { acme } = document
  if (acme === undefined) return
  for (const list of ['accounts', 'dnsProviders', 'certificates'] as const) {
    checkUnique(acme[list], `/acme/${list}`, 'name', out)
  }
  for (const [index, { directory, agreeToTerms, externalAccount }] of acme.accounts.entries()) {
    const field = `/acme/accounts/${index}`
    checkUrl(directory, `${field}/directory`, out)
    if (!agreeToTerms) out.add(`${field}/agreeToTerms`, acmeMessages.termsNotAgreed())
    if (externalAccount !== undefined) checkKey(externalAccount.hmacKey, `${field}/externalAccount/hmacKey`, out)
  }
  for (const [index, provider] of acme.dnsProviders.entries())
    checkProvider(provider, `/acme/dnsProviders/${index}`, out)
  for (const [index, certificate] of acme.certificates.entries())
    checkCertificate(certificate, acme, document, `/acme/certificates/${index}`, out)
}

function checkUrl(text: string, field: string, out: ProblemList): void {
  const url = URL.parse(text)
  if (url === null || url.port === '0') out.add(field, acmeMessages.invalidUrl())
}

function checkKey(key: string, field: string, out: ProblemList): void {
  if (!/^(sealed:.*|[\w+/-]{2,}={0,2})$/.test(key)) out.add(field, acmeMessages.notBase64())
}

const providerFields = {
  rfc2136: { required: ['server', 'zone', 'keyName'], unused: ['url', 'authority'] },
  webhook: { required: ['url'], unused: ['server', 'port', 'zone', 'keyName', 'algorithm'] },
} as const

function checkProvider(provider: AcmeDnsProvider, field: string, out: ProblemList): void {
  const { type, server, url, authority, secret } = provider
  for (const key of providerFields[type].required)
    if (provider[key] === undefined) out.add(`${field}/${key}`, acmeMessages.requiredForType({ type }))
  for (const key of providerFields[type].unused)
    if (provider[key] !== undefined) out.add(`${field}/${key}`, acmeMessages.unusedForType({ type }))
  if (type === 'rfc2136') {
    if (server !== undefined && !readHost(server).ok) out.add(`${field}/server`, acmeMessages.invalidServer())
    checkKey(secret, `${field}/secret`, out)
  } else if (url !== undefined) {
    checkUrl(url, `${field}/url`, out)
    if (authority !== undefined && url.startsWith('http:'))
      out.add(`${field}/authority`, rulesMessages.httpHasNoCertificate())
  }
}

function checkCertificate(
  certificate: AcmeCertificate,
  { accounts, dnsProviders }: AcmeSettings,
  document: ExpandedDocument,
  field: string,
  out: ProblemList,
): void {
  const { hosts, account, dnsProvider, challengeZone } = certificate
  const { listeners } = document
  const isOwn = usesOwnZones(certificate, document)
  const refer = (items: readonly Named[], name: string | undefined, key: string, kind: Message, list: string): void => {
    if (chosen(items, name) !== undefined) return
    const names = items.map((item) => item.name)
    if (name !== undefined) out.add(`${field}/${key}`, unknownName(kind, name, names))
    else if (items.length === 0) out.add(`${field}/${key}`, acmeMessages.noneDefined({ list }))
    else out.add(`${field}/${key}`, acmeMessages.chooseOne({ names }))
  }
  refer(accounts, account, 'account', acmeMessages.account(), 'acme.accounts')
  if (hosts.length === 0) out.add(`${field}/hosts`, acmeMessages.noHosts())
  const challenge = challengeOf(certificate, listeners)
  for (const [index, host] of hosts.entries()) {
    const at = `${field}/hosts/${index}`
    if (hosts.indexOf(host) < index) out.add(at, acmeMessages.hostTwice({ host }))
    else if (isWildcard(host) && challenge !== 'dns-01') out.add(at, acmeMessages.wildcardNeedsDns())
  }
  if (challengeZone !== undefined) {
    const at = `${field}/challengeZone`
    const zones = document.gslb?.zones.map(({ name }) => canonicalName(name)) ?? []
    if (dnsProvider !== undefined) return void out.add(at, acmeMessages.zoneWithProvider())
    if (challenge !== undefined && challenge !== 'dns-01') out.add(at, acmeMessages.providerUnused({ challenge }))
    else if (!zones.includes(canonicalName(challengeZone)))
      out.add(at, unknownName(acmeMessages.gslbZone(), challengeZone, zones))
  }
  if (challenge === undefined) return void out.add(`${field}/challenge`, acmeMessages.noChallenge())
  if (challenge === 'dns-01' && !isOwn)
    return refer(dnsProviders, dnsProvider, 'dnsProvider', acmeMessages.dnsProvider(), 'acme.dnsProviders')
  if (dnsProvider !== undefined) out.add(`${field}/dnsProvider`, acmeMessages.providerUnused({ challenge }))
  const protocol = challengeProtocols[challenge]
  if (!listeners.some((listener) => listener.protocol === protocol))
    out.add(`${field}/challenge`, acmeMessages.needsListener({ challenge, protocol }))
}

export const baseOf = (host: string): string => (isWildcard(host) ? host.slice(2) : host)
