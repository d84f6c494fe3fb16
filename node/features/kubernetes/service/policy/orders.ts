/** Decides which hosts get a certificate by ACME, within the operator's domains and limits. Pure. */
import type { Message } from '../../../../../messages/message.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import { kubernetesPolicyMessages } from '../../messages/policy-en.ts'
import { ownerOf, uniqueName } from '../model/names.ts'
import type { PlanInput } from '../model/plan.ts'
import type { Draft } from '../model/pools.ts'

export interface Orders {
  /** By host: its entry of `acme.certificates`. */
  readonly certificates: ReadonlyMap<string, Draft>
  /** By host: why it has none. */
  readonly refusals: ReadonlyMap<string, Message>
}

/**
 * One certificate per host, so that a host that fails validation delays no other. At a limit, existing ones stay.
 * @param hosts host to namespace, oldest first
 */
export function* planOrders(input: PlanInput, hosts: ReadonlyMap<string, string>): Steps<Orders> {
  const { active, connection, settings } = input
  const document = active.stored
  const [certificates, refusals] = [new Map<string, Draft>(), new Map<string, Message>()]
  if (settings.acme === undefined || document.acme === undefined) return { certificates, refusals }
  // A named account stays valid when the operator adds a second one.
  const {
    domains,
    account = document.acme.accounts[0]?.name,
    dnsProvider,
    maxCertificates,
    maxPerNamespace,
  } = settings.acme
  const managedBy = ownerOf(connection, 'Ingress')
  const existing = new Set(document.acme.certificates.flatMap((one) => (one.managedBy === managedBy ? one.hosts : [])))
  const counts = new Map<string, number>()
  const obstacle = (host: string, count: number): Message | undefined => {
    if (!domains.some((domain) => host === domain || host.endsWith(`.${domain}`)))
      return kubernetesPolicyMessages.domainNotAllowed()
    if (host.startsWith('*') && dnsProvider === undefined) return kubernetesPolicyMessages.wildcardNeedsDns()
    if (count >= maxPerNamespace)
      return kubernetesPolicyMessages.orderLimit({ field: 'maxPerNamespace', max: maxPerNamespace })
    if (certificates.size < maxCertificates) return undefined
    return kubernetesPolicyMessages.orderLimit({ field: 'maxCertificates', max: maxCertificates })
  }
  const challenge = dnsProvider === undefined ? { challenge: 'http-01' } : { dnsProvider }
  for (const [host, namespace] of [...hosts].sort(([a], [b]) => Number(existing.has(b)) - Number(existing.has(a)))) {
    yield
    const count = counts.get(namespace) ?? 0
    const cause = obstacle(host, count)
    if (cause !== undefined) {
      refusals.set(host, cause)
      continue
    }
    counts.set(namespace, count + 1)
    const name = uniqueName(`k8s-acme-${host}`, `${connection}/${host}`)
    certificates.set(host, { name, managedBy, hosts: [host], account, ...challenge })
  }
  return { certificates, refusals }
}
