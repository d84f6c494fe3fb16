/** What would break if the holder of a VIP group failed now: the comparison of the nodes, and the election. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { forkMessages } from '../../../messages/en/fork.ts'
import { nodeMessages } from '../../../messages/en/node.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { durationMs } from '../../config/values/duration.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import type { Breakage, Takeover } from '../comparison-schemas.ts'
import type { ClusterOverview, ListenerView, NodeView, VipView } from '../schemas.ts'
import { scopeOf } from '../../base/ipc/measurements.ts'
import { withAnnouncerProblems } from './announcers.ts'
import { isActivePair, survivorObstacle } from './pair.ts'
import { undrainable } from './undrainable.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { problemAt } from '../listener-errors.ts'

/** The part of the control process's status that tells what the nodes could serve. */
export type Measured = Pick<HeartStatus, 'comparison' | 'gateways' | 'cutOff' | 'fork'> & {
  readonly consensus?: HeartStatus['consensus']
}

const breakage = (kind: Breakage['kind'], reason: Reason | undefined): Breakage[] =>
  reason === undefined ? [] : [{ kind, ...coded('text', reason) }]

/** Adds `takeovers`, to each node its faults, and to each active-active VIP its announcers' problems. */
export function withTakeovers(
  overview: ClusterOverview,
  document: EffectiveDocument,
  measured: Measured,
): ClusterOverview {
  const compared = measured.comparison?.nodes ?? []
  const nodes = overview.nodes.map((node) => {
    const { faults } = compared.find((one) => one.id === node.id && one.measured) ?? {}
    if (faults === undefined) return node
    return { ...node, faults: faults.map(({ kind, reason, shared }) => ({ kind, ...coded('text', reason), shared })) }
  })
  const vips = withAnnouncerProblems(overview, compared)
  return { ...overview, nodes, vips, takeovers: takeoversOf(overview, document, measured) }
}

function takeoversOf(overview: ClusterOverview, document: EffectiveDocument, measured: Measured): Takeover[] {
  const { groups = [], nodes = [] } = measured.comparison ?? {}
  const scopes = new Set(document.vips.map(scopeOf))
  const undecided = undecidedNetwork(measured)
  const isPair = isActivePair(overview.nodes, document)
  const unchecked = (id: string): Message | undefined =>
    nodes.some((node) => node.id === id && node.measured) ? undecided : faultsMessages.unmeasured()
  const failing = overview.listeners.filter(({ problems }) => problems.length > 0)
  const vipsIn = (group: string): VipView[] =>
    failing.length === 0 ? [] : overview.vips.filter((vip) => scopeOf(vip) === group)
  const failingIn = (group: string): ListenerView[] => {
    if (failing.length === 0) return []
    const own = vipListeners(overview).ofAny(vipsIn(group).map(({ name }) => name))
    return failing.filter((listener) => own.has(listener))
  }
  const resetsOf = undrainable(overview, document)
  return groups
    .filter(({ name }) => scopes.has(name))
    .map(({ name, holder, standbys }) => ({
      group: name,
      holder,
      ...resetsOf(name),
      standbys: standbys.flatMap(({ id, wouldBreak: faults }) => {
        const node = overview.nodes.find((one) => one.id === id && one.voter && one.reachable)
        if (node === undefined) return []
        const wouldBreak = [
          ...faults.flatMap(({ kind, reason }) => breakage(kind, reason)),
          ...(faults.some(({ kind }) => kind === 'listener')
            ? []
            : breakage('listener', listenerProblem(failingIn(name), vipsIn(name), id, holder))),
          ...breakage('unchecked', unchecked(id)),
          ...breakage('quorum', forkObstacle(measured) ?? electionObstacle(node, holder, overview, isPair)),
        ]
        const notChecked = [
          ...(nodes.find((one) => one.id === id)?.unchecked ?? []),
          ...(isPair && node.report?.asSurvivor === undefined ? [faultsMessages.pairUnchecked()] : []),
        ].map((reason) => coded('text', reason))
        const noDrain = drainObstacle(overview, document, holder, id)
        return [
          {
            id,
            wouldBreak,
            ...(notChecked.length > 0 && { notChecked }),
            ...(noDrain && { noDrain: coded('text', noDrain) }),
          },
        ]
      }),
    }))
}

function drainObstacle(
  { nodes }: ClusterOverview,
  { failover }: EffectiveDocument,
  holder: string,
  name: string,
): Message | undefined {
  const missing = nodes.find(({ id }) => id === holder)?.report?.missingRelays?.find(({ node }) => node === name)
  if (missing === undefined || (failover?.drainTimeout !== undefined && durationMs(failover.drainTimeout) === 0))
    return undefined
  return faultsMessages.noRelay({ name, holder, device: missing.interfaces })
}

/** A listener that fails on the standby but not on the holder. The comparison has only the failures that move VIPs. */
function listenerProblem(
  listeners: readonly ListenerView[],
  vips: readonly VipView[],
  standby: string,
  holder: string,
): Message | undefined {
  for (const view of listeners) {
    const { name, problems, problemsCoded } = view
    const served = vips.flatMap(({ address }) => (problemAt(view, holder, [address]) < 0 ? address : []))
    const at = served.length === 0 ? -1 : problemAt(view, standby, served)
    if (at >= 0) return nodeMessages.listenerProblem({ name, reason: problemsCoded?.[at] ?? problems[at]! })
  }
  return undefined
}

/** A network of the VIPs on which the nodes have lost each other, while no measurement tells whose port is dead. */
function undecidedNetwork({ comparison, gateways = [], cutOff = '' }: Measured): Message | undefined {
  if (cutOff === '' || gateways.some((gateway) => gateway.interface === cutOff)) return undefined
  const faults = comparison?.nodes.flatMap((node) => node.faults) ?? []
  const isLocated = faults.some(({ kind, shared }) => !shared && (kind === 'network' || kind === 'vip'))
  return isLocated ? undefined : faultsMessages.undecided({ device: cutOff })
}

const forkObstacle = ({ fork }: Measured): Message | undefined => fork && forkMessages.noFailover()

export const storesVotes = (storage: NodeView['storage']): boolean => storage === undefined || storage.canVote === true

function electionObstacle(
  standby: NodeView,
  holder: string,
  { nodes, dynamicQuorum }: ClusterOverview,
  isPair: boolean,
): Reason | undefined {
  if (!storesVotes(standby.storage)) return faultsMessages.noStorage()
  if (dynamicQuorum !== undefined)
    return dynamicQuorum.anchor === holder ? faultsMessages.needsAnchor({ holder }) : undefined
  if (holder === '') return undefined
  if (isPair) return survivorObstacle(standby)
  const voters = nodes.filter(({ voter }) => voter)
  const missing = [holder, ...(standby.report?.silentPeers ?? [])]
  const votes = voters.filter(
    ({ id, reachable, storage }) => reachable && storesVotes(storage) && !missing.includes(id),
  )
  return votes.length > voters.length / 2 ? undefined : faultsMessages.noMajority({ holder })
}
