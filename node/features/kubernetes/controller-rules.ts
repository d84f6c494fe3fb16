/** Checks a controller's policy and ACME settings when they are submitted, before any object needs them. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemsOf } from '../../config/rules/feature.ts'
import { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { readAddressRange } from '../../config/values/address-range.ts'
import { mergeEdits, profileFields } from './headers.ts'
import { kubernetesMessages } from './messages/en.ts'
import { kubernetesPolicyMessages } from './messages/policy-en.ts'
import type { KubernetesController, ListenerPolicy } from './schema.ts'

const domainPattern = /^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/
const sampleListener = { name: 'sample', address: '127.0.0.1', port: 80 }

export function controllerErrors(document: ExpandedDocument, problemsOf: ProblemsOf): Problem[] {
  return (document.discovery?.kubernetes ?? []).flatMap(({ controller }, index) => {
    if (controller === undefined) return []
    const { policy, acme } = controller
    const problems = [
      ...syntaxErrors(controller),
      ...sharingErrors(controller),
      ...exemptionErrors(controller),
      ...(policy === undefined ? [] : policyErrors(policy, controller, document, problemsOf)),
      ...(acme === undefined ? [] : acmeErrors(acme, document, problemsOf)),
    ]
    return moved(problems, '', `/discovery/kubernetes/${index}/controller`)
  })
}

/** The problems below the pointer `from`, as problems below `to`. */
const moved = (problems: readonly Problem[], from: string, to: string): Problem[] =>
  problems
    .filter(({ field }) => field.startsWith(`${from}/`))
    .map((problem) => ({ ...problem, field: to + problem.field.slice(from.length) }))

function syntaxErrors(controller: KubernetesController): Problem[] {
  const { gatewayControllerName, externalAuthUrls = [], namedPools = [], acme } = controller
  const out = new ProblemList()
  if (
    gatewayControllerName !== undefined &&
    !/^[a-z0-9][a-z0-9.-]*\/[\w/.~%!$&'()*+,;=:-]+$/.test(gatewayControllerName)
  )
    out.add('/gatewayControllerName', kubernetesPolicyMessages.badControllerName())
  for (const [at, url] of externalAuthUrls.entries())
    if (!/^https?:\/\/[^@?#$*\\]+$/.test(url) || !URL.canParse(url))
      out.add(`/externalAuthUrls/${at}`, kubernetesPolicyMessages.badAuthUrl())
  for (const [at, { name, addresses }] of namedPools.entries()) {
    const field = `/namedPools/${at}`
    const first = namedPools.findIndex((pool) => pool.name === name)
    if (first < at) out.add(`${field}/name`, rulesMessages.nameTaken({ name, field: `namedPools/${first}` }))
    if (addresses.length === 0) out.add(`${field}/addresses`, kubernetesMessages.emptyAddressPool())
    for (const [position, text] of addresses.entries())
      if (readAddressRange(text) === undefined)
        out.add(`${field}/addresses/${position}`, kubernetesMessages.badAddressRange())
  }
  if (acme?.domains.length === 0) out.add('/acme/domains', kubernetesPolicyMessages.noDomains())
  for (const [at, domain] of acme?.domains.entries() ?? [])
    if (!domainPattern.test(domain)) out.add(`/acme/domains/${at}`, kubernetesPolicyMessages.badDomain())
  return out.problems
}

function sharingErrors({ sharedHosts = [], sharedCaSecrets = [] }: KubernetesController): Problem[] {
  const out = new ProblemList()
  for (const [at, { host, namespaces }] of sharedHosts.entries()) {
    const field = `/sharedHosts/${at}`
    const first = sharedHosts.findIndex((one) => one.host === host)
    if (first < at) out.add(`${field}/host`, rulesMessages.nameTaken({ name: host, field: `sharedHosts/${first}` }))
    if (host !== '*' && !domainPattern.test(host.replace(/^\*\./, '')))
      out.add(`${field}/host`, kubernetesPolicyMessages.badSharedHost())
    if (namespaces.length === 0) out.add(`${field}/namespaces`, kubernetesPolicyMessages.noNamespaces())
    for (const [position, name] of namespaces.entries())
      if (!/^(?:\*|[a-z0-9-]+)$/.test(name))
        out.add(`${field}/namespaces/${position}`, kubernetesMessages.expectedName())
  }
  for (const [at, key] of sharedCaSecrets.entries())
    if (!/^[a-z0-9-]{1,63}\/[a-z0-9][a-z0-9.-]*$/.test(key))
      out.add(`/sharedCaSecrets/${at}`, kubernetesPolicyMessages.badSecretKey())
  return out.problems
}

function exemptionErrors({ policy }: KubernetesController): Problem[] {
  const out = new ProblemList()
  for (const [at, entry] of (policy?.exemptServices ?? []).entries())
    if (!/^(?:\*|[a-z0-9-]+\/(?:\*|[a-z0-9-]+))$/.test(entry))
      out.add(`/policy/exemptServices/${at}`, kubernetesPolicyMessages.badServiceKey())
  return out.problems
}

/** Validates a listener with the policy, in a document that has only what the policy can refer to. */
function policyErrors(
  policy: ListenerPolicy,
  controller: KubernetesController,
  document: ExpandedDocument,
  problemsOf: ProblemsOf,
): Problem[] {
  const { redirectToHttps: _redirect, tls: _tls, exemptServices: _exempt, ...fields } = policy
  const listener = {
    ...sampleListener,
    protocol: 'https',
    tls: { certificates: ['sample'] },
    pool: 'sample',
    ...fields,
  }
  const profile = profileFields(controller, 'https')
  const isUsers = ({ managedBy }: { readonly managedBy?: string }): boolean => managedBy === undefined
  // The number of rule sets in use is limited.
  const uses = usesOf({ ...document, listeners: document.listeners.filter(isUsers) }, 'waf')
  const byRuleSet = new Map(uses.map(({ settings }) => [settings.ruleSet, settings]))
  const routes = [...byRuleSet.values()].map((waf, at) => ({ name: `route-${at}`, respond: {}, waf }))
  const sample = {
    accessLists: (document.accessLists ?? []).filter(isUsers).map(({ name }) => ({ name })),
    maps: (document.maps ?? []).map((map) => ({ ...map, entries: [] })),
    pools: [{ name: 'sample' }],
    listeners: [
      { ...sampleListener, name: 'others', port: 81, pool: 'sample', routes },
      listener,
      { ...listener, name: 'ingress', port: 82, ...profile, headers: mergeEdits(policy.headers, profile.headers) },
    ],
  }
  const problems = problemsOf(sample)
  const ofGateways = moved(problems, '/listeners/1', '/policy')
  return ofGateways.length > 0 ? ofGateways : moved(problems, '/listeners/2', '/policy')
}

/** Validates a certificate for each domain. */
function acmeErrors(
  { domains, account, dnsProvider }: NonNullable<KubernetesController['acme']>,
  document: ExpandedDocument,
  problemsOf: ProblemsOf,
): Problem[] {
  if (!domains.every((domain) => domainPattern.test(domain))) return []
  const references = { ...(account && { account }), ...(dnsProvider && { dnsProvider }) }
  const certificates = domains.map((domain, at) => ({ name: `domain-${at}`, hosts: [domain], ...references }))
  return problemsOf({ listeners: [sampleListener], acme: { ...document.acme, certificates } }).flatMap((problem) => {
    const [, at, name] = /^\/acme\/certificates\/(\d+)\/(\w+)/.exec(problem.field) ?? []
    if (name === 'hosts') return { ...problem, field: `/acme/domains/${at}` }
    return at === '0' ? { ...problem, field: `/acme/${name}` } : []
  })
}
