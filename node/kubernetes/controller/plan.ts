/**
 * Computes the next document from a controller's Kubernetes objects and the current document. It does no I/O.
 * Each Service and Ingress is admitted on its own: in its new form, else in the form that the document has, else not at all.
 */
import { about } from '../../../messages/en/common.ts'
import { kubernetesMessages } from '../../../messages/en/kubernetes.ts'
import { causeOf, messageAt, MessageError, type Message } from '../../../messages/message.ts'
import { connectionOfOwner, managedObjects, withManaged, type ObjectLists } from '../../config/change/managed.ts'
import type { KubernetesController } from '../../config/schema/discovery.ts'
import type { ConfigurationDocument, Problem, Route } from '../../config/schema/document.ts'
import { checkDocument } from '../../config/validate.ts'
import { familyOf } from '../../config/values/address.ts'
import { readAddressRange } from '../../config/values/address-range.ts'
import { assignAddresses, canonicalAddress, type AddressClaim } from './addresses.ts'
import { reviewAnnotations } from './annotations.ts'
import { chooseSecrets } from './certificate-choice.ts'
import { blockedHostRoutes, blockedRoutes, ingressObjects, routePrefix } from './ingress.ts'
import { certificateName, objectName, ownerOf, type Kind } from './names.ts'
import { isIngressOfClass, isServiceOfClass, keyOf, oldestFirst, publishedAddresses, secretKeysOf } from './objects.ts'
import type { Ingress, KubernetesNode, Service } from './objects.ts'
import { nodeMembers, type Draft } from './pools.ts'
import { portKey } from './ports.ts'
import { mergeRoutes } from './routes.ts'
import { claimsOf, serviceObjects } from './service.ts'

export interface SecretState {
  /** Whether the certificate store has a version of it, or is about to. */
  readonly isUsable: boolean
  /** The host names in that version, in lower case. */
  readonly names?: readonly string[]
  readonly problem?: Message
}

export interface PlanInput {
  readonly document: ConfigurationDocument
  readonly connection: string
  readonly settings: KubernetesController
  readonly services: readonly Service[]
  readonly ingresses: readonly Ingress[]
  readonly nodes: readonly KubernetesNode[]
  /** By `namespace/name`: the Secrets that the Ingresses name. */
  readonly secrets: ReadonlyMap<string, SecretState>
  /** Addresses of the Haechi cluster's machines. */
  readonly ownAddresses: readonly string[]
  /** The result of `takenPorts`. */
  readonly takenPorts?: ReadonlySet<string>
}

export interface Outcome {
  readonly kind: Kind
  readonly object: Service | Ingress
  /** partial: served except for what `reasons` name. outdated: the last good form is served. refused: nothing is. */
  readonly state: 'served' | 'partial' | 'outdated' | 'refused'
  readonly addresses: readonly string[]
  readonly reasons: readonly (Message | string)[]
}

export interface Plan {
  /** Valid and complete. */
  readonly document: ConfigurationDocument
  readonly outcomes: readonly Outcome[]
}

/** What one object adds to the document, validated. */
interface Form extends ObjectLists {
  readonly routes: readonly Route[]
  readonly blocksHosts?: boolean
}

interface Candidate {
  readonly kind: Kind
  readonly object: Service | Ingress
  readonly owner: string
  /** Undefined once it is found invalid. */
  wanted: Form | undefined
  lastGood: Form | undefined
  /** Its routes in the current document. */
  readonly served: readonly Route[]
  /** Whether its forms respond with 403, because it has a guard that is not enforced. */
  isBlocked?: boolean
  reasons: (Message | string)[]
}

const formOf = ({ wanted, lastGood }: Candidate): Form | undefined => wanted ?? lastGood

/** @param pause awaited between steps, so that a large plan does not block the event loop */
export async function planDocument(input: PlanInput, pause: () => Promise<void>): Promise<Plan> {
  const { candidates, ingressAddress } = await translate(input, pause)
  const admitted: Candidate[] = []
  let best = assemble(input, [], ingressAddress)
  // Shared limits and conflicts with other objects show only in the whole document. Bisection finds the object at fault.
  const admit = async (group: readonly Candidate[]): Promise<void> => {
    await pause()
    const attempt = assemble(input, [...admitted, ...group], ingressAddress)
    if (attempt.result.ok) {
      admitted.push(...group)
      best = attempt
    } else if (group.length > 1) {
      await admit(group.slice(0, group.length >> 1))
      await admit(group.slice(group.length >> 1))
    } else {
      const candidate = group[0]!
      if (candidate.wanted === undefined) candidate.lastGood = undefined
      else if (candidate.isBlocked === true) candidate.wanted = undefined
      else [candidate.wanted, candidate.reasons] = [undefined, [reasonOf(attempt.result.problems)]]
      if (candidate.lastGood !== undefined) await admit(group)
    }
  }
  const usable = candidates.filter((candidate) => formOf(candidate) !== undefined)
  if (usable.length > 0) await admit(usable)
  const { result, conflicts } = best
  if (!result.ok) throw new MessageError(reasonOf(result.problems))
  const outcomes = candidates.map((candidate): Outcome => {
    const { kind, object } = candidate
    const form = formOf(candidate)
    if (form === undefined) return { kind, object, state: 'refused', addresses: [], reasons: candidate.reasons }
    const reasons = [...candidate.reasons, ...((kind === 'Ingress' && conflicts.get(keyOf(object))) || [])]
    const state = candidate.wanted === undefined ? 'outdated' : reasons.length > 0 ? 'partial' : 'served'
    const addresses = kind === 'Ingress' ? [ingressAddress!] : form.vips.map(({ address }) => address).sort()
    return { kind, object, state: candidate.isBlocked === true ? 'refused' : state, addresses, reasons }
  })
  return { document: result.document, outcomes }
}

function reasonOf(problems: readonly Problem[]): Message {
  const problem = problems[0]!
  // The rest of the pointer would change with every other object.
  const field = problem.field.split('/').findLast((step) => /^[a-z]/.test(step))
  const cause = messageAt(problem, 'message')
  return kubernetesMessages.invalidResult({ cause: field === undefined ? cause : about(field, cause) })
}

/** The objects of the controller's class, oldest first, each translated and validated without the others. */
async function translate(
  input: PlanInput,
  pause: () => Promise<void>,
): Promise<{ readonly candidates: Candidate[]; readonly ingressAddress: string | undefined }> {
  const { document, connection, settings } = input
  const lastGood = lastGoodForms(document, connection)
  const candidates = oldestFirst([
    ...input.services.filter((one) => isServiceOfClass(one, settings.class)).map((one) => entry('Service', one)),
    ...input.ingresses.filter((one) => isIngressOfClass(one, settings.class)).map((one) => entry('Ingress', one)),
  ]).map(({ kind, object }): Candidate => {
    const owner = ownerOf(connection, kind, keyOf(object))
    const form = lastGood(kind, object, owner)
    return { kind, object, owner, wanted: undefined, lastGood: form, served: form?.routes ?? [], reasons: [] }
  })
  const addressesOf = allocate(input, candidates)
  const shared = ownerOf(connection, 'Ingress')
  const ingress = addressesOf(shared)
  const ingressAddress = ingress.addresses[0] ?? document.vips.find(({ managedBy }) => managedBy === shared)?.address
  const targets = { connection, nodes: settings.members === 'node-ports' ? nodeMembers(input.nodes) : undefined }
  const services = new Map(input.services.map((service) => [keyOf(service), service]))
  const validated = (lists: object): ConfigurationDocument => {
    const result = checkDocument({ discovery: document.discovery, ...lists })
    if (!result.ok) throw new MessageError(reasonOf(result.problems))
    return result.document
  }
  for (const candidate of candidates) {
    await pause()
    const { object, owner } = candidate
    try {
      if (candidate.kind === 'Service') {
        const { addresses, reasons } = addressesOf(owner)
        const taken = (object as Service).spec?.ports?.map(portKey).find((key) => input.takenPorts?.has(key))
        candidate.reasons.push(...reasons)
        if (taken !== undefined) candidate.reasons.push(kubernetesMessages.portTaken({ port: taken }))
        if (candidate.reasons.length > 0) continue
        const own = validated(serviceObjects(object as Service, owner, addresses, targets))
        candidate.wanted = { ...managedObjects(own, () => true), routes: [] }
        continue
      }
      candidate.reasons.push(...ingress.reasons)
      if (isIngressPortTaken(input, 80)) {
        candidate.reasons.push(kubernetesMessages.portTaken({ port: portKey({ port: 80 }) }))
        continue
      }
      if (ingressAddress === undefined) continue
      const { canary, guards, guardsHosts, ignored } = reviewAnnotations(object as Ingress, familyOf(ingressAddress))
      const ingressForm = (routes: readonly Draft[], pools: readonly Draft[] = []): Form => {
        const own = validated({ pools, listeners: [{ name: 'http', address: ingressAddress, port: 80, routes }] })
        return { ...managedObjects(own, () => true), routes: own.listeners[0]!.routes }
      }
      // The form in the document may be open to anyone, so it is no fallback for these.
      if (canary !== undefined || guards.length > 0) candidate.lastGood = undefined
      if (canary !== undefined) throw new MessageError(kubernetesMessages.canaryIgnored({ annotation: canary }))
      if (guards.length > 0) {
        candidate.isBlocked = true
        candidate.reasons.push(kubernetesMessages.guardNotEnforced({ annotations: listOf(guards) }))
        // What cannot be blocked by path is blocked by host.
        candidate.lastGood = { ...ingressForm(blockedHostRoutes(object as Ingress)), blocksHosts: true }
        const blocked = guardsHosts ? undefined : blockedRoutes(object as Ingress, owner, targets)
        if (blocked !== undefined) candidate.wanted = ingressForm(blocked)
        continue
      }
      const { routes, pools, warnings } = ingressObjects(object as Ingress, owner, services, targets)
      candidate.wanted = ingressForm(routes, pools)
      if (ignored.length > 0)
        candidate.reasons.push(kubernetesMessages.annotationsIgnored({ annotations: listOf(ignored) }))
      const secretProblems = secretKeysOf(object as Ingress).flatMap((key) => input.secrets.get(key)?.problem ?? [])
      candidate.reasons.push(...warnings, ...secretProblems)
      if (secretKeysOf(object as Ingress).length > 0 && isIngressPortTaken(input, 443))
        candidate.reasons.push(kubernetesMessages.portTaken({ port: portKey({ port: 443 }) }))
    } catch (error) {
      candidate.reasons.push(causeOf(error))
    }
  }
  return { candidates, ingressAddress }
}

/** A shared listener that exists stays, because the other program may run on this leader only. */
function isIngressPortTaken({ document, connection, takenPorts }: PlanInput, port: number): boolean {
  if (takenPorts?.has(portKey({ port })) !== true) return false
  const shared = ownerOf(connection, 'Ingress')
  return !document.listeners.some((one) => one.managedBy === shared && one.port === port)
}

const listOf = (keys: readonly string[]): string => keys.join(', ').slice(0, 800)

const entry = (kind: Kind, object: Service | Ingress) => ({ kind, object, metadata: object.metadata })

/** Looks up what the document has for an object. */
function lastGoodForms(
  document: ConfigurationDocument,
  connection: string,
): (kind: Kind, object: Service | Ingress, owner: string) => Form | undefined {
  const byOwner = <T extends { readonly managedBy?: string }>(list: readonly T[] = []): ((owner: string) => T[]) => {
    const groups = Map.groupBy(list, ({ managedBy }) => managedBy)
    return (owner) => groups.get(owner) ?? []
  }
  const [vips, pools] = [byOwner(document.vips), byOwner(document.pools)]
  const [listeners, accessLists] = [byOwner(document.listeners), byOwner(document.accessLists)]
  const allRoutes = listeners(ownerOf(connection, 'Ingress'))[0]?.routes ?? []
  const byPrefix = Map.groupBy(allRoutes, ({ name }) => name.slice(0, name.lastIndexOf('-') + 1))
  return (kind, object, owner) => {
    const routes = kind === 'Ingress' ? (byPrefix.get(routePrefix(object as Ingress)) ?? []) : []
    if (routes.length === 0 && vips(owner).length === 0) return undefined
    return {
      vips: vips(owner),
      pools: pools(owner),
      listeners: listeners(owner),
      accessLists: accessLists(owner),
      routes,
    }
  }
}

/** Assigns addresses to the Services and to the VIP of the Ingresses, and looks the result up by owner. */
function allocate(
  { document, connection, settings, nodes, ownAddresses }: PlanInput,
  candidates: readonly Candidate[],
): (owner: string) => { readonly addresses: string[]; readonly reasons: Message[] } {
  const { addressPool, ingressAddress } = settings
  const families = new Set(addressPool.flatMap((text) => readAddressRange(text)?.family ?? []))
  const shared = ownerOf(connection, 'Ingress')
  const requested = canonicalAddress(ingressAddress ?? '')
  const claims: AddressClaim[] = []
  const ingresses = candidates.filter(({ kind }) => kind === 'Ingress')
  for (const candidate of candidates) {
    try {
      if (candidate.kind === 'Service') claims.push(...claimsOf(candidate.object as Service, candidate.owner, families))
      else if (candidate === ingresses[0]) {
        const family = requested === undefined ? ([...families][0] ?? 4) : familyOf(requested)
        const published = ingresses.flatMap(({ object }) => publishedAddresses(object))
        claims.push({ owner: shared, family, requested, published })
      }
    } catch (error) {
      candidate.reasons.push(causeOf(error))
    }
  }
  const assignments = assignAddresses(claims, {
    document,
    addressPool,
    reserved: [...ownAddresses, ...nodes.flatMap(({ status }) => status?.addresses ?? []).map((one) => one.address)],
    dedicated: new Map(requested === undefined ? [] : [[requested, shared]]),
  })
  const byOwner = Map.groupBy(assignments, ([{ owner }]) => owner)
  return (owner) => {
    const own = (byOwner.get(owner) ?? []).map(([, assignment]) => assignment)
    return {
      addresses: own.flatMap((one) => ('address' in one ? one.address : [])),
      reasons: own.flatMap((one) => ('reason' in one ? one.reason : [])),
    }
  }
}

/** The whole document with these candidates, validated. */
function assemble(input: PlanInput, candidates: readonly Candidate[], ingressAddress: string | undefined) {
  const { document, connection, secrets } = input
  const ingresses = candidates.filter(({ kind }) => kind === 'Ingress')
  const { routes, conflicts } = mergeRoutes(
    ingresses.map((candidate) => ({
      key: keyOf(candidate.object),
      routes: formOf(candidate)!.routes,
      served: candidate.served,
      blocksHosts: formOf(candidate)!.blocksHosts === true,
    })),
  )
  const usedPools = new Set(routes.map(({ pool }) => pool))
  const usedRoutes = new Set(routes)
  const chosen = chooseSecrets(
    ingresses.flatMap((candidate) => {
      const own = formOf(candidate)!.routes.filter((route) => usedRoutes.has(route))
      // An Ingress that has lost all its routes must not supply the certificate for the winner's host.
      if (own.length === 0) return []
      const usable = secretKeysOf(candidate.object as Ingress)
        .filter((key) => secrets.get(key)?.isUsable === true)
        .map((key) => ({ key, names: secrets.get(key)!.names ?? [] }))
      return { key: keyOf(candidate.object), hosts: own.flatMap(({ hosts }) => hosts), secrets: usable }
    }),
  )
  const certificates = chosen.keys.map((key) => certificateName(connection, key))
  const managedBy = ownerOf(connection, 'Ingress')
  const vip = objectName(managedBy)
  const listener = (protocol: string, port: number): Draft => {
    return { name: objectName(managedBy, protocol), managedBy, vip, protocol, port, routes }
  }
  const hasHttps = certificates.length > 0 && !isIngressPortTaken(input, 443)
  const https = hasHttps ? [{ ...listener('https', 443), tls: { certificates } }] : []
  const shared = {
    vips: [{ name: vip, managedBy, address: ingressAddress }],
    listeners: [listener('http', 80), ...https],
    pools: ingresses.flatMap((candidate) => formOf(candidate)!.pools).filter(({ name }) => usedPools.has(name)),
  }
  const value = withManaged(document, [
    managedObjects(document, (owner) => connectionOfOwner(owner) !== connection),
    ...candidates.filter(({ kind }) => kind === 'Service').map((candidate) => formOf(candidate)!),
    ...(ingresses.length === 0 ? [] : [shared]),
  ])
  const all = new Map([...conflicts].map(([key, lost]) => [key, [...lost, ...(chosen.conflicts.get(key) ?? [])]]))
  return { result: checkDocument(value, document), conflicts: all }
}
