/** What the menu knows of its machine and the cluster. Types, and questions about them. Pure. */
import type { CardFacts } from '../agent/card-facts.ts'
import type { ClusterOverview, EventData } from '../../node/api/contract/types.ts'

export type Member = EventData['node']
export type Vip = EventData['vip']
export type Alarm = EventData['alarm']
export type Quorum = Pick<ClusterOverview, 'anchorsOnStop' | 'serveAlone'>

/** The node or witness of this machine. */
export type NodeFacts =
  /** It is in no cluster yet. `why`: what it waits for, as its service says; may be empty. */
  | { readonly state: 'joining'; readonly why: string }
  /** It belongs to a cluster, but does not answer. */
  | { readonly state: 'silent'; readonly id: string; readonly why: string; readonly isStarting?: boolean }
  | { readonly state: 'witness'; readonly id: string; readonly isRunning: boolean; readonly why: string }
  | {
      readonly state: 'up'
      readonly id: string
      readonly members: readonly Member[]
      readonly vips: readonly Vip[]
      /** The worst first. */
      readonly alarms: readonly Alarm[]
      readonly quorum?: Quorum
    }

/** What the agent says. */
export interface MachineFacts {
  readonly isShellEnabled: boolean
  /** Changes need an administrator's password. */
  readonly needsSignIn: boolean
  /** New network settings are on trial until then; null: none are. */
  readonly trialUntilEpochMs: number | null
  readonly update: UpdateFacts
}

export interface UpdateFacts {
  /** `A` or `B`; empty: unknown, such as on a machine of one's own Debian. */
  readonly slot: string
  /** The other slot's version; empty: there is none, or it is unknown. */
  readonly otherVersion: string
  /** What is being done now; empty: nothing. */
  readonly activity: string
  /** 0 to 100; null: unknown. */
  readonly percent: number | null
  /** Why the last one failed; empty: it did not. */
  readonly failure: string
  /** Why the release that was offered last was not taken; empty: it was. */
  readonly refusal: string
  /** A release that had run well does not start any more, and the one before it runs. */
  readonly hasFallenBack: boolean
}

export interface Facts {
  readonly version: string
  readonly hostname: string
  readonly cards: readonly CardFacts[]
  /** Port of the web console; null: there is none here. */
  readonly consolePort: number | null
  /** That the node was made with, and that the others know; empty: it is in no cluster. */
  readonly nodeAddress: string
  /** Until it has been changed. */
  readonly firstPassword: { readonly user: string; readonly password: string } | null
  readonly node: NodeFacts
  /** Null: the agent has not answered; `machineFault` says why. */
  readonly machine: MachineFacts | null
  readonly machineFault: string
  /** Why the machine runs without its data; empty: it has them. */
  readonly dataFault: string
  /** Parts that were skipped of the seed that this start took. */
  readonly seedNotices: readonly string[]
}

/** Whether the interface is there to carry a bond or VLANs, and so needs no address. */
export const isCarrier = ({ name, bond }: CardFacts, all: readonly CardFacts[]): boolean =>
  bond !== undefined || all.some((other) => other.name.startsWith(`${name}.`))

/** VIPs that this node answers for. */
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

/** Whether it has an empty cluster of its own, or none: nothing is lost when it begins anew. */
export function isNew({ node }: Facts): boolean {
  return node.state === 'joining' || (node.state === 'up' && node.members.length === 1 && node.vips.length === 0)
}

/** The node keeps the address that it was made with. Without it nobody reaches it. */
export function hasLostAddress({ cards, nodeAddress }: Facts): boolean {
  const own = cards.flatMap(({ addresses }) => addresses.map((address) => address.split('/')[0]))
  return nodeAddress !== '' && own.length > 0 && !own.includes(nodeAddress)
}

/** Where the console answers, for people to type; empty: nowhere yet. */
export function consoleUrls({ cards, consolePort, nodeAddress }: Facts): readonly string[] {
  if (consolePort === null) return []
  const all = cards.map(({ addresses }) => addresses.map((address) => address.split('/')[0]!))
  // A node answers only at the address that it was made with, whichever card has it.
  const hosts = all.some((addresses) => addresses.includes(nodeAddress))
    ? [nodeAddress]
    : all.flatMap((addresses) => addresses.slice(0, 1))
  return hosts.map((host) => `https://${host.includes(':') ? `[${host}]` : host}:${consolePort}/`)
}
