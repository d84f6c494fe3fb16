/**
 * One outside service can fail many objects, each of which has a finding of its own. These findings get the service's
 * name and a common topic, so that they form one incident. Pure.
 */
import { about } from '../../../messages/en/common.ts'
import type { DiscoverySource } from '../../config/schema/discovery.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { isException } from '../../config/values/proxy-exceptions.ts'
import { type Entry, nameOf } from '../dependencies/entry.ts'
import { type Evidence, type Finding, keyOf } from './finding.ts'

/** The URLs of a service whose requests use the outbound proxy. */
function urlsOf({ kind, name, url }: Entry, document: EffectiveDocument): readonly (string | undefined)[] {
  const { authProviders, acme, alarms, listSources } = document
  const isNamed = (one: { readonly name: string }): boolean => one.name === name
  if (kind === 'oidc') return [authProviders?.oidc.find(isNamed)?.issuer]
  if (kind === 'jwks') return [authProviders?.jwt.find(isNamed)?.jwksUrl]
  if (kind === 'acme') return [acme?.accounts.find(isNamed)?.directory]
  if (kind === 'dns-provider') return [acme?.dnsProviders.find(isNamed)?.url]
  if (kind === 'webhook') return [alarms?.webhooks.find(isNamed)?.url]
  if (kind === 'ocsp') return [`http://${name}`]
  if (kind !== 'list-url') return [url]
  const source = listSources?.find((one) =>
    [`access-list/${one.accessList}`, `authority/${one.authority}`].includes(name),
  )
  return source?.urls ?? []
}

/** The keys of the findings that a failing service causes. */
function consequencesOf(entry: Entry, findings: readonly Finding[], { pools }: EffectiveDocument): string[] {
  const { kind, name } = entry
  if (kind === 'acme' || kind === 'dns-provider') {
    const hosts = new Set(entry.affects?.().sites)
    return findings.filter(({ code, sites }) => code === 'acme-failing' && hosts.has(sites?.[0] ?? '')).map(keyOf)
  }
  const sourcesOf = (test: (source: DiscoverySource) => boolean): string[] =>
    pools.flatMap((pool) =>
      (pool.discover ?? []).filter(test).map((one) => `discovery-failing/${pool.name}/${one.name}`),
    )
  if (kind === 'dns') {
    // The document has the addresses of named members, and no longer their names.
    const others = new Set(sourcesOf(() => true))
    return findings.filter((one) => one.code === 'discovery-failing' && !others.has(keyOf(one))).map(keyOf)
  }
  if (kind !== 'consul' && kind !== 'kubernetes') return []
  const keys = sourcesOf(({ type, connection }) => type === kind && connection === name)
  if (kind === 'kubernetes') keys.push(`kubernetes-failing/${name}`)
  return keys
}

/** Makes a failing outbound proxy the cause of the failures behind it. */
function withProxyFirst(findings: Finding[], failing: readonly Entry[], document: EffectiveDocument): Finding[] {
  const entry = failing.find(({ kind }) => kind === 'outbound-proxy')
  const proxy = entry && findings.find((one) => keyOf(one) === `dependency-failing/${nameOf(entry)}`)
  if (proxy === undefined) return findings
  const isProxied = (text: string | undefined): boolean => {
    const url = URL.parse(text ?? '')
    return url !== null && !isException(url, document.outboundProxy?.exceptions)
  }
  const backups = document.backups?.filter(({ s3 }) => isProxied(s3?.endpoint))
  const keys = new Set(backups?.map(({ name }) => `backup-failing/${name}`))
  for (const one of failing.filter((service) => urlsOf(service, document).some(isProxied))) {
    keys.add(one.kind === 'webhook' ? `destination-failing/${one.name}` : `dependency-failing/${nameOf(one)}`)
    for (const key of consequencesOf(one, findings, document)) keys.add(key)
  }
  // Among findings of one code, only the most severe can be the cause of the others.
  const isCritical = findings.some((one) => one.severity === 'critical' && keys.has(keyOf(one)))
  const cause = {
    ...proxy,
    ...(isCritical && ({ severity: 'critical', stage: 'critical' } as const)),
    explains: [...keys],
  }
  return [cause, ...findings.filter((one) => one !== proxy)]
}

export function withSharedCauses(findings: Finding[], { dependencies = [], document }: Evidence): Finding[] {
  const failing = dependencies.filter(({ failingNodes }) => failingNodes?.length)
  if (failing.length === 0) return findings
  const serviceOf = new Map<string, string>()
  for (const entry of failing)
    for (const key of consequencesOf(entry, findings, document)) serviceOf.set(key, nameOf(entry))
  return withProxyFirst(findings, failing, document).map((one) => {
    const service = serviceOf.get(keyOf(one))
    if (service === undefined) return one
    const topic = `service/${service}`
    const { detail = '', dueTo = [], explains = [] } = one
    return { ...one, detail: about(service, detail), dueTo: [...dueTo, topic], explains: [...explains, topic] }
  })
}
