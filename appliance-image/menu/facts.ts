/** The state of the machine and the cluster that the menu shows, and queries on it. Pure. */
import type { Message } from '../../messages/message.ts'
import type { CardFacts } from '../agent/card-facts.ts'
import type { ClusterOverview, EventData } from '../../node/api/contract/types.ts'

export type Member = EventData['node']
export type Vip = EventData['vip']
export type Alarm = EventData['alarm']
export type Quorum = Pick<ClusterOverview, 'anchorsOnStop' | 'serveAlone'>

/** The node or witness of this machine. */
export type NodeFacts =
  /** Not in a cluster yet. `why`: what the join service is waiting for; may be empty. */
  | { readonly state: 'joining'; readonly why: string }
  /** In a cluster, but not responding. */
  | { readonly state: 'silent'; readonly id: string; readonly why: string; readonly isStarting?: boolean }
  | { readonly state: 'witness'; readonly id: string; readonly isRunning: boolean; readonly why: string }
  | {
      readonly state: 'up'
      readonly id: string
      readonly members: readonly Member[]
      readonly vips: readonly Vip[]
      /** Most severe first. */
      readonly alarms: readonly Alarm[]
      readonly quorum?: Quorum
    }

/** The status from the agent. */
export interface MachineFacts {
  readonly isShellEnabled: boolean
  /** Changes need an administrator's password. */
  readonly needsSignIn: boolean
  /** New network settings are on trial until then; null: none are. */
  readonly trialUntilEpochMs: number | null
  readonly update: UpdateFacts
}

export interface UpdateFacts {
  /** `A` or `B`; empty if unknown, as on plain Debian. */
  readonly slot: string
  /** The other slot's version; empty: there is none, or it is unknown. */
  readonly otherVersion: string
  /** Why the machine cannot return to the other slot; empty if it can. */
  readonly rollbackObstacle: Message | string
  /** The fingerprint of the key that releases must be signed with. */
  readonly signingKey: string
  /** The current update step; empty when idle. */
  readonly activity: string
  /** 0 to 100; null: unknown. */
  readonly percent: number | null
  /** Why the last update failed; empty if it did not. */
  readonly failure: string
  /** Why the last uploaded release was refused; empty if it was accepted. */
  readonly refusal: string
  /** A proven release no longer boots, so the previous one is running. */
  readonly hasFallenBack: boolean
}

export interface Facts {
  readonly version: string
  readonly hostname: string
  readonly cards: readonly CardFacts[]
  /** Port of the web console; null: there is none here. */
  readonly consolePort: number | null
  /** The node's advertised address; empty if it is in no cluster. */
  readonly nodeAddress: string
  /** The initial password, until it is changed. */
  readonly firstPassword: { readonly user: string; readonly password: string } | null
  readonly node: NodeFacts
  /** Null if the agent has not responded. `machineFault` has the reason. */
  readonly machine: MachineFacts | null
  readonly machineFault: string
  /** Why the data partition is unavailable; empty if it is mounted. */
  readonly dataFault: string
  /** Skipped parts of the seed that this boot applied. */
  readonly seedNotices: readonly string[]
}

/** Whether the interface is there to carry a bond or VLANs, and so needs no address. */
export const isCarrier = ({ name, bond }: CardFacts, all: readonly CardFacts[]): boolean =>
  bond !== undefined || all.some((other) => other.name.startsWith(`${name}.`))

/** The VIPs that this node holds. */
export function heldHere({ node }: Facts): readonly Vip[] {
  return node.state === 'up' ? node.vips.filter(({ holders }) => holders.includes(node.id)) : []
}

/** Whether another node could take over when this one goes. */
export function hasStandIn({ node }: Facts): boolean {
  return (
    node.state === 'up' &&
    node.members.some((member) => member.role === 'node' && member.id !== node.id && member.reachable)
  )
}

/** Whether this is one of two nodes, and a clean stop makes the other one the anchor node, which keeps serving. */
export function leavesAnchor(facts: Facts): boolean {
  return facts.node.state === 'up' && facts.node.quorum?.anchorsOnStop === true && hasStandIn(facts)
}

/** The step of the serve-alone override that applies now: starting it without a leader, or ending it. */
export function overrideAction({ node }: Facts): 'serveAlone' | 'endAlone' | undefined {
  if (node.state !== 'up' || node.quorum === undefined) return undefined
  if (node.quorum.serveAlone?.state === 'serving') return 'endAlone'
  return node.members.some(({ leader }) => leader) ? undefined : 'serveAlone'
}

/** Whether the others would still be a majority without this machine. */
export function isMajorityWithout({ node }: Facts): boolean {
  if (node.state !== 'up') return true
  const others = node.members.filter((member) => member.id !== node.id && member.reachable).length
  return node.members.length === 1 || others * 2 > node.members.length
}

/** Whether the machine has no cluster or only its own empty one, so that starting over loses nothing. */
export function isNew({ node }: Facts): boolean {
  return node.state === 'joining' || (node.state === 'up' && node.members.length === 1 && node.vips.length === 0)
}

/** Whether this is the random name of a boot without a seed (`first-boot/boot.ts`). */
export const isGeneratedName = (name: string): boolean => /^haechi-[0-9a-f]{6}$/.test(name)

/** Whether the machine is new, and its own cluster has a random name. */
export function needsName(facts: Facts): boolean {
  return facts.node.state === 'up' && isNew(facts) && isGeneratedName(facts.node.id)
}

/** Whether the machine no longer has the node's advertised address, which makes the node unreachable. */
export function hasLostAddress({ cards, nodeAddress }: Facts): boolean {
  const own = cards.flatMap(({ addresses }) => addresses.map((address) => address.split('/')[0]))
  return nodeAddress !== '' && own.length > 0 && !own.includes(nodeAddress)
}

/** The URLs of the web console; empty if it is not available yet. */
export function consoleUrls({ cards, consolePort, nodeAddress }: Facts): readonly string[] {
  if (consolePort === null) return []
  const all = cards.map(({ addresses }) => addresses.map((address) => address.split('/')[0]!))
  // A node listens only on its advertised address, whichever interface has it.
  const hosts = all.some((addresses) => addresses.includes(nodeAddress))
    ? [nodeAddress]
    : all.flatMap((addresses) => addresses.slice(0, 1))
  return hosts.map((host) => `https://${host.includes(':') ? `[${host}]` : host}:${consolePort}/`)
}
