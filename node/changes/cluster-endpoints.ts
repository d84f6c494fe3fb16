/** Refuses a change that takes a port or an address that the cluster itself uses. */
import { parseHostPort } from '../../consensus/transport/address.ts'
import { localEndsOf } from '../../consensus/transport/paths.ts'
import { addressMessages } from '../../messages/en/address.ts'
import type { Message } from '../../messages/message.ts'
import { defaultBindLockPort } from '../../vip/announce/bind.ts'
import { listenerPorts, servicePorts } from '../config/ports.ts'
import { fieldProblem } from '../config/problem-text.ts'
import type { NodeHost } from '../config/rules/feature.ts'
import { hasHttp3 } from '../config/rules/http3.ts'
import { ProblemList } from '../config/schema/complete.ts'
import type { ExpandedDocument, Problem } from '../config/schema/document.ts'
import { isDisabled } from '../config/schema/effective.ts'
import { isLoopback, joinHostPort, kindOf } from '../config/values/address.ts'
import { entriesWith } from '../config/values/per-part.ts'
import { canonicalHost, collide, sharePort, type ConfiguredPort, type PortUse } from '../config/values/port-use.ts'
import type { ClusterContext } from './context.ts'
import { problemsOfExpanded } from '../config/expansion/origins.ts'
import type { Revision } from '../config/revision/revision.ts'

/** A node or a witness. */
interface Machine extends NodeHost {
  readonly isWitness: boolean
  /** Those of its addresses that the cluster knows. */
  readonly addresses: readonly string[]
  /** On its advertised address, and on each other network that it shares with a peer. */
  readonly consensus: readonly PortUse[]
  readonly api: PortUse | undefined
}

interface OwnPort extends PortUse {
  readonly node: string
  readonly purpose: Message
}

interface Conflict {
  /** Stays the same when the object is renamed or moves in its list. */
  readonly key: string
  readonly field: string
  readonly message: Message
}

/** The conflicts that `draft` adds. Those of the active document do not block other changes. */
export const takenFromCluster = (draft: Revision, context: ClusterContext): Problem[] =>
  problemsOfExpanded(draft.expansion, (document) => newConflicts(document, context))

function newConflicts(document: ExpandedDocument, context: ClusterContext): Problem[] {
  const machines = machinesOf(context)
  const conflictsOf = (one: ExpandedDocument): Conflict[] => [
    ...addressConflicts(one, machines),
    ...portConflicts(one, machines),
  ]
  const conflicts = conflictsOf(document)
  if (conflicts.length === 0) return []
  const stored = new Set(conflictsOf(context.state().active.expanded).map(({ key }) => key))
  const problems = new Map<string, Problem>()
  for (const { key, field, message } of conflicts)
    if (!stored.has(key) && !problems.has(field)) problems.set(field, fieldProblem(field, message))
  return [...problems.values()].slice(0, ProblemList.limit)
}

/** The TCP port at `host:port`. Undefined for other text, such as the empty API address of a witness. */
export function tcpPortAt(text: string): PortUse | undefined {
  const parsed = parseHostPort(text)
  return parsed && { transport: 'TCP', address: canonicalHost(parsed.host), port: parsed.port }
}

function machinesOf(context: ClusterContext): Machine[] {
  const { membership = context.state().membership, peers = [] } = context.heart?.()?.consensus ?? {}
  return [...membership.voters, ...membership.learners].flatMap(({ id, role, address, apiAddress }) => {
    const advertised = tcpPortAt(address)
    if (advertised === undefined) return []
    const host = advertised.address
    const others =
      id === context.selfId
        ? localEndsOf(
            peers.flatMap(({ paths = [] }) => paths),
            host,
          )
        : (peers.find(({ peer }) => peer.id === id)?.paths ?? []).map((path) => path.address)
    const hosts = [...new Set([host, ...others.map(canonicalHost)])]
    const consensus = hosts.flatMap((one): PortUse[] => [
      { ...advertised, address: one },
      { ...advertised, address: one, transport: 'UDP' },
    ])
    const api = tcpPortAt(apiAddress)
    const addresses = api === undefined ? hosts : [...hosts, api.address]
    return { id, host, addresses, isWitness: role === 'witness', consensus, api }
  })
}

function* addressConflicts({ vips, pools }: ExpandedDocument, machines: readonly Machine[]): Generator<Conflict> {
  // A loopback VIP is only listened on, so it takes the address from nobody.
  const ownersOf = (address: string): Machine[] =>
    machines.filter(({ addresses }) => addresses.includes(address) && !isLoopback(address))
  for (const [index, { address, mode }] of vips.entries())
    for (const { id: node } of ownersOf(address)) {
      const message = addressMessages.vipOfMachine({ address, node })
      yield { key: `${mode} ${address}`, field: `/vips/${index}/address`, message }
    }
  // A node's own address is a valid source: only that node uses it.
  for (const [index, { sourceAddresses = [] }] of entriesWith(pools, 'sourceAddresses'))
    for (const [at, address] of sourceAddresses.entries()) {
      const owners = ownersOf(address)
      if (owners.length === 0 || !owners.every(({ isWitness }) => isWitness)) continue
      const message = addressMessages.sourceOfWitness({ address, node: owners[0]!.id })
      yield { key: `source ${address}`, field: `/pools/${index}/sourceAddresses/${at}`, message }
    }
}

function* portConflicts(document: ExpandedDocument, machines: readonly Machine[]): Generator<Conflict> {
  const nodes = machines.filter(({ isWitness }) => !isWitness)
  const listeners = listenerPorts(document)
  const forwardsQuic = nodes.length > 1 && document.listeners.some((one) => hasHttp3(one) && !isDisabled(one))
  for (const node of nodes) {
    const services = servicePorts(document, node)
    const all = [...listeners, ...services]
    // The document opens no ports on a witness, unless that runs on the machine of a node.
    const local = machines.filter(({ host }) => host === node.host || (isLoopback(host) && isLoopback(node.host)))
    for (const own of local.flatMap((machine) => portsOf(machine, forwardsQuic))) yield* collisions(all, own)
    for (const [at, service] of services.entries()) {
      const purpose = addressMessages.forSetting({ setting: service.field.split('/')[1]! })
      const others = services.slice(at + 1).filter(({ field }) => field !== service.field)
      yield* collisions([...listeners, ...others], { ...service, node: node.id, purpose })
    }
    const lock = { transport: 'UDP', port: defaultBindLockPort, purpose: addressMessages.forVipLock() } as const
    const onLockPort = all.filter((use) => sharePort(use, lock))
    for (const { address } of onLockPort.length === 0 ? [] : document.vips)
      if (kindOf(address) === 'loopback') yield* collisions(onLockPort, { ...lock, address, node: node.id })
  }
}

function portsOf({ id: node, host, consensus, api }: Machine, forwardsQuic: boolean): OwnPort[] {
  const ports: OwnPort[] = consensus.map((use) => ({ ...use, node, purpose: addressMessages.forConsensus() }))
  if (api === undefined) return ports
  ports.push({ ...api, node, purpose: addressMessages.forApi() })
  if (forwardsQuic) ports.push({ ...api, address: host, transport: 'UDP', node, purpose: addressMessages.forQuic() })
  return ports
}

function* collisions(uses: readonly ConfiguredPort[], own: OwnPort): Generator<Conflict> {
  const { transport, node, purpose } = own
  const where = joinHostPort(own.address, own.port)
  for (const { field, address, isForwarded } of uses.filter((use) => collide(use, own))) {
    const key = [field.split('/')[1], address, isForwarded, transport, where, purpose.text].join(' ')
    yield { key, field, message: addressMessages.portOfCluster({ transport, where, node, purpose }) }
  }
}
