/** Builds the VIP and the listeners that all Ingresses share. */
import type { Message } from '../../../../../messages/message.ts'
import type { withManaged } from '../../../../config/change/managed.ts'
import type { ConfigurationDocument, Route } from '../../../../config/schema/document.ts'
import { familyOf } from '../../../../config/values/address.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import type { IdentitySources } from '../guards/identity.ts'
import type { Candidate } from '../model/candidate.ts'
import { certificateName, objectName, ownerOf } from '../model/names.ts'
import { keyOf, secretKeysOf, type Ingress } from '../model/objects.ts'
import type { PlanInput } from '../model/plan.ts'
import type { Draft } from '../model/pools.ts'
import { portKey } from '../model/ports.ts'
import { chooseSecrets, type UsableSecret } from './certificate-choice.ts'
import type { Serves } from './ownership.ts'
import { httpRoutes, httpsRoutes, routeLists } from './route-lists.ts'
import { planTlsHosts } from './tls-hosts.ts'
import { profileFields } from '../../headers.ts'

/** The listeners in the current document that all Ingresses share. The first one has the routes of all forms. */
export function ingressListeners({ active, connection }: PlanInput): ConfigurationDocument['listeners'] {
  const shared = ownerOf(connection, 'Ingress')
  return active.stored.listeners.filter(({ managedBy }) => managedBy === shared)
}

/** A shared listener that exists stays, because the other program may run on this leader only. */
export function isIngressPortTaken(input: PlanInput, port: number): boolean {
  return input.takenPorts?.has(portKey({ port })) === true && !ingressListeners(input).some((one) => one.port === port)
}

export interface AssemblyInput extends PlanInput {
  readonly ingressAddress: string | undefined
  readonly serves: Serves
}

interface IngressAssembly {
  /** What the Ingresses add to the document. */
  readonly shared: Parameters<typeof withManaged>[1][number]
  readonly identities: IdentitySources
  readonly conflictsOf: (ingress: Ingress) => Message[]
}

/** The usable Secrets of these Ingresses, each once. */
function* secretsOf(input: PlanInput, ingresses: readonly Candidate[]): Steps<UsableSecret[]> {
  const inUse = ingressListeners(input).flatMap(({ tls }) => tls?.certificates ?? [])
  const positions = new Map(inUse.map((name, at) => [name, at]))
  const usable: UsableSecret[] = []
  for (const key of new Set(ingresses.flatMap(({ object }) => secretKeysOf(object as Ingress)))) {
    yield
    const { isUsable = false, names = [], hasNewNames = false } = input.secrets.get(key) ?? {}
    const position = hasNewNames ? undefined : positions.get(certificateName(input.connection, key))
    if (isUsable) usable.push({ key, names, position })
  }
  return usable
}

/** @param ingresses oldest first */
export function* assembleIngresses(input: AssemblyInput, ingresses: readonly Candidate[]): Steps<IngressAssembly> {
  const { connection, ingressAddress, settings } = input
  const family = familyOf(ingressAddress ?? '')
  const { routes, solvers, passed, pools, providers, conflicts, owners, owning } = yield* routeLists(
    ingresses,
    input,
    family,
  )
  yield
  // An Ingress whose hosts all belong to other namespaces must not supply a certificate.
  const suppliers = ingresses.filter(({ object }) => owning.has(keyOf(object)))
  const chosen = yield* chooseSecrets(yield* secretsOf(input, suppliers), owners)
  const tlsHosts = yield* planTlsHosts(
    input,
    suppliers.map(({ object }) => object as Ingress),
    owners,
    chosen.keys,
    new Set(passed.flatMap(({ hosts }) => hosts)),
  )
  const certificates = [...tlsHosts.first]
  for (const key of chosen.keys) {
    certificates.push(certificateName(connection, key))
    yield
  }
  certificates.push(...tlsHosts.last)
  const managedBy = ownerOf(connection, 'Ingress')
  const vip = objectName(managedBy)
  const listener = (protocol: string, port: number, own: readonly Route[]): Draft => {
    return {
      name: objectName(managedBy, protocol),
      managedBy,
      vip,
      protocol,
      port,
      routes: own,
      ...profileFields(settings, protocol),
    }
  }
  const hasHttps = certificates.length > 0 && !isIngressPortTaken(input, 443)
  const https: Draft[] = hasHttps
    ? [{ ...listener('https', 443, httpsRoutes(routes, passed)), tls: { certificates } }]
    : []
  // An https listener needs a certificate.
  if (!hasHttps && passed.length > 0 && !isIngressPortTaken(input, 443))
    https.push(listener('tls-passthrough', 443, passed))
  // gRPC clients without TLS need HTTP/2 with prior knowledge.
  const h2c = pools.some(({ protocol }) => protocol === 'http2') ? { http2: { cleartext: true } } : {}
  const shared = {
    vips: [{ name: vip, managedBy, address: ingressAddress }],
    listeners: [{ ...listener('http', 80, [...solvers, ...httpRoutes(routes, hasHttps, settings)]), ...h2c }, ...https],
    pools,
    certificates: hasHttps ? tlsHosts.orders : [],
    ...providers,
  }
  const conflictsOf = (ingress: Ingress): Message[] => [
    ...tlsHosts.warningsOf(ingress),
    ...(conflicts.get(keyOf(ingress)) ?? []),
    ...secretKeysOf(ingress).flatMap((key) => chosen.refusals.get(key) ?? []),
  ]
  return { shared, identities: { routes, pools, forward: providers.forward }, conflictsOf }
}
