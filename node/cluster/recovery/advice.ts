/** Turns a survey of the members into a situation and one next command. Pure. */
import type { UnlistedFork } from '../../../consensus/contract/consensus.ts'
import type { Survey, SurveyedMember } from '../../../consensus/recovery/inventory.ts'
import type { DoubtedRecovery } from '../../../consensus/recovery/rescue-server.ts'

type Situation =
  | 'healthy'
  | 'repairing'
  | 'stopped'
  | 'member-down'
  | 'forked'
  | 'anchor-lost'
  | 'quorum-lost'
  | 'must-join'
  | 'keys-lost'
  | 'nothing-left'

export interface NextCommand {
  /** The member to run it on; empty for any node that serves. */
  readonly on: string
  /** The arguments of `haechi`, without `--dir`. */
  readonly argv: readonly string[]
  /** The flags that replace its confirmation prompt. */
  readonly confirm: readonly string[]
  /** The members that must not run meanwhile. */
  readonly stop: readonly string[]
}

export interface Advice {
  readonly situation: Situation
  readonly summary: string
  readonly saved: string
  /** Empty if nothing is lost. */
  readonly lost: string
  /** The revision from which a recovery continues. */
  readonly revision?: number
  readonly next: NextCommand | null
}

/** The state that a member's files, or a directory, still yield. */
export interface Source {
  /** What `--from` calls it. */
  readonly name: string
  readonly revision: number
  /** The revision's time and author. */
  readonly origin: string
  /** The number of later log entries that are known to have existed. */
  readonly unreadable: number
}

const lossFlags = ['--yes', '--i-understand-what-may-be-lost'] as const

const restoreHint = 'Move the data directories away, create a cluster with haechi init, and run haechi restore FILE.'
const joinHint = 'move this data directory away, and run haechi node join with a token from haechi node token.'

const names = (members: readonly SurveyedMember[]): string => members.map(({ peer }) => peer.id).join(' and ')
const command = (on: string, ...argv: string[]): NextCommand => ({ on, argv, confirm: [], stop: [] })
const isNode = ({ peer }: SurveyedMember): boolean => peer.role === 'node'
const isUnreachable = ({ state }: SurveyedMember): boolean => state === 'unreachable'

const lossless = (situation: Situation, summary: string, next: NextCommand | null = null): Advice => ({
  situation,
  summary,
  saved: 'Everything that the cluster has committed.',
  lost: '',
  next,
})

/** Whether the member's log counts towards a majority. That of an older version is assumed to. */
function isWhole({ state, report }: SurveyedMember, { generation }: Survey): boolean {
  return state === 'older-version' || (report?.damage === '' && report.generation === generation)
}

/** Whether the member does not list `self`, although its log is too short to contain a removal. */
function predatesJoin({ report }: SurveyedMember, { report: own }: SurveyedMember): boolean {
  if (report?.damage !== '' || own === undefined || report.membership !== undefined) return false
  return report.generation <= own.generation && report.lastIndex < own.commitIndex
}

/** For the member `id`, which does not follow a recovery by itself. */
export function adviseOnDoubt(id: string, { source, address, reason }: DoubtedRecovery): Advice {
  return {
    situation: 'forked',
    summary: `${source} at ${address} belongs to a recovered cluster, which ${id} does not follow: ${reason}. Both sides may hold the VIPs. IF THAT IS A TEST COPY, POWER IT OFF, and do not continue.`,
    saved: `The history of ${source} at ${address}.`,
    lost: `Every change on ${id} that the recovery lacks. ${id} sets its log aside and restarts, and the other members may follow.`,
    next: { ...command(id, 'recover', '--from', source), confirm: lossFlags },
  }
}

/** The members that follow a leader and list neither `self` nor a fork, although `self` has seen one on a stream. */
function excludingMembers({ self, members }: Survey): SurveyedMember[] {
  if (self.report?.isForked !== true) return []
  return members.filter(({ report }) => report?.leader && report.isForked === false && report.membership === undefined)
}

/** For a fork that `--keep` cannot resolve. Proposes this member's history, unless only the other has a leader. */
function adviseUnlistedFork(survey: Survey): Advice | undefined {
  const { self, members } = survey
  const forks: readonly UnlistedFork[] =
    self.report?.unlistedForks ?? excludingMembers(survey).map(({ peer }) => ({ id: peer.id }))
  if (forks.length === 0) return undefined
  const { id } = self.peer
  const others = forks.map((fork) => (fork.host ? `${fork.id} (${fork.host})` : fork.id)).join(' and ')
  const cause = `The cluster has forked across a join or removal: the history of ${others} differs from that of ${id}, and both sides may hold the VIPs. Compare them with haechi config get on each side.`
  const later = 'Then run haechi recover again. The stopped machines must join again with empty data directories.'
  const refusing = members.filter(({ peer }) => forks.some((fork) => fork.id === peer.id && fork.host === undefined))
  const leader = refusing.find(({ report }) => report?.leader)?.report?.leader
  if (leader !== undefined && self.report?.leader === '') {
    return {
      situation: 'forked',
      summary: `${cause} Only the other history has a leader. To keep it, stop ${id}; otherwise stop the other side. ${later}`,
      saved: `The history of ${others}.`,
      lost: `The changes that only the history of ${id} has.`,
      next: { ...command(leader, 'recover', '--inspect'), stop: [id] },
    }
  }
  // A caller may have the name of a member that has replaced it, and that member must keep running.
  const stop = forks.map((fork) => (fork.host && members.some(({ peer }) => peer.id === fork.id) ? fork.host : fork.id))
  return {
    situation: 'forked',
    summary: `${cause} Stop only one side: to keep the history of ${id}, stop ${others}. ${later}`,
    saved: `The history of ${id}.`,
    lost: `The changes that only the history of ${others} has.`,
    next: { ...command(id, 'recover', '--inspect'), stop },
  }
}

/** Undefined if the cluster cannot commit again unless an operator accepts a possible loss: see `adviseRecovery`. */
export function adviseWithoutLoss(survey: Survey): Advice | undefined {
  const { self, members } = survey
  const { id } = self.peer
  const doubting = members.find(({ report }) => report?.doubted !== undefined)
  if (doubting !== undefined && self.state !== 'stopped')
    return adviseOnDoubt(doubting.peer.id, doubting.report!.doubted!)
  const forked = members.filter(({ report }) => report?.isForked === true)
  if (forked.length > 0 && self.state !== 'stopped' && excludingMembers(survey).length === 0) {
    const on = (forked.find(isNode) ?? members.find(isNode) ?? self).peer.id
    const summary = `The histories of the members differ. A running node shows them, and lets you choose.`
    const lost = 'The changes of the other history, which is set aside.'
    return {
      situation: 'forked',
      summary,
      saved: 'The history that you keep.',
      lost,
      next: command(on, 'recover', '--inspect'),
    }
  }
  const whole = members.filter((member) => isWhole(member, survey))
  const leader = whole.find(({ report }) => report?.leader && report.quorum?.state !== 'alone')?.report?.leader
  const reverted = members.filter((member) => predatesJoin(member, self))
  if (reverted.some(({ peer, report }) => report!.leader === peer.id)) {
    const summary = `The data of ${names(reverted)} was reverted to before ${id} joined, and forms a second cluster. Stop Haechi there, move the data directory away, and join again later.`
    const next = { ...command(id, 'recover', '--inspect'), stop: reverted.map(({ peer }) => peer.id) }
    const lost = `The changes made on ${names(reverted)} since the revert.`
    return { situation: 'forked', summary, saved: `The history of ${id}.`, lost, next }
  }
  const unlisted = adviseUnlistedFork(survey)
  if (unlisted !== undefined) return unlisted
  if (survey.isRemoved) {
    const summary = `The cluster does not list ${id}: it was removed, or the others were reverted to before it joined. To use it again, ${joinHint}`
    const next = command(leader ?? '', 'node', 'token', '--role', self.peer.role)
    return { ...lossless('must-join', summary, next), lost: `Any changes that only ${id} has.` }
  }
  const unreachable = members.filter(isUnreachable)
  const behind = members.filter((member) => !isUnreachable(member) && !(member.voter && whole.includes(member)))
  const voters = members.filter(({ voter }) => voter)
  const hasMajority = whole.filter(({ voter }) => voter).length * 2 > voters.length
  const keyless = members.filter((member) => isNode(member) && member.report?.hasAuthorityKey === false)
  if (keyless.length === members.filter(isNode).length) {
    const summary = `ca.key is damaged on every node, so no node can serve. Copy it from a backup of any node's data directory. Without one: ${restoreHint}`
    return { situation: 'keys-lost', summary, saved: 'Nothing without ca.key.', lost: 'Everything.', next: null }
  }
  if (self.state === 'stopped') {
    const canRepair = whole.length > 0 && !voters.some(isUnreachable)
    if (!hasMajority && !canRepair && (leader ?? id) === id) return undefined
    return lossless('stopped', `${id} is not running, and needs no recovery before a start.`, command(id, 'start'))
  }
  const isRepairing = members.some(({ report }) => report?.repair?.state === 'repairing')
  const isReceiving = behind.some(({ report }) => report?.repair === undefined) && !voters.some(isUnreachable)
  if (leader === undefined && !hasMajority && !isRepairing) {
    const isStuck = members.some(({ report }) => report?.repair !== undefined)
    if (!isReceiving || isStuck || whole.length === 0) return undefined
  }
  const blocked = whole.find((member) => isNode(member) && member.report?.quorum?.state === 'blocked')
  const anchor = unreachable.find(({ peer }) => peer.id === blocked?.report?.quorum?.anchor)?.peer.id
  if (leader === undefined && hasMajority && anchor !== undefined) {
    const summary = `The anchor node ${anchor} does not respond, and no leader is elected without it. Start it if you can. It may still be serving, so power it off before the override.`
    const override = command(blocked!.peer.id, 'quorum', 'override', anchor)
    return lossless('anchor-lost', summary, { ...override, confirm: ['--yes'], stop: [anchor] })
  }
  const failing = members.filter(({ report }) => report?.storageError !== undefined)
  if (failing.length > 0)
    return lossless('repairing', `The log cannot be written on ${names(failing)}. Free space or repair the disk there.`)
  const older = members.filter(({ state, voter }) => state === 'older-version' && (!voter || leader === undefined))
  if (older.length > 0)
    return lossless(
      'repairing',
      `The older release on ${names(older)} cannot be inspected. See haechi status, and upgrade it if this lasts.`,
    )
  if (behind.length > 0) return lossless('repairing', `The log is being copied to ${names(behind)}. Wait.`)
  const slow = members.filter(({ report }) => report?.slowWriteMs !== undefined)
  if (leader === undefined && slow.length > 0)
    return lossless(
      'repairing',
      `A majority runs, and has no leader yet. The disk is slow on ${names(slow)}, which delays the election. Wait.`,
    )
  if (leader === undefined)
    return lossless(
      'repairing',
      'A majority runs, and has no leader yet. If this lasts, check the network between them.',
    )
  const apart = whole.filter(({ report }) => report !== undefined && report.leader !== leader)
  if (apart.length > 0)
    return lossless(
      'repairing',
      `${leader} is not the leader of ${names(apart)} yet. If this lasts, check the network.`,
    )
  if (unreachable.length > 0) {
    const down = unreachable[0]!.peer.id
    const summary = `The cluster has a quorum, but ${down} does not respond. If it does not start, run haechi recover there. If it is lost for good, run haechi node remove ${down}.`
    return lossless('member-down', summary, command(down, 'start'))
  }
  if (keyless.length > 0) return lossless('repairing', `ca.key is being copied to ${names(keyless)}. Wait.`)
  return lossless('healthy', `All members run, and ${leader} leads. There is nothing to recover.`)
}

/** How to continue from `source`, the newest copy. `unread`: the members whose files were not examined. */
export function adviseRecovery(survey: Survey, source: Source | undefined, unread: readonly string[]): Advice {
  const { self, members } = survey
  const unreachable = members.filter(isUnreachable)
  const damaged = members.filter((member) => !isUnreachable(member) && !isWhole(member, survey))
  const cause = [
    'The cluster has no quorum.',
    ...(damaged.length > 0 ? [`The log is damaged on ${names(damaged)}.`] : []),
    ...(unreachable.length > 0 ? [`There is no response from ${names(unreachable)}.`] : []),
  ].join(' ')
  const whole = members.filter((member) => isWhole(member, survey))
  const older = whole.find(isNode)?.peer.id
  if (older !== undefined && whole.every(({ state }) => state === 'older-version')) {
    const stop = members.filter(isNode).map(({ peer }) => peer.id)
    return {
      situation: 'quorum-lost',
      summary: `${cause} The older release on ${older} can neither be inspected nor repair the others. Upgrade it if you can. After a recovery there, the others must join again.`,
      saved: `The log of ${older}, if it is whole.`,
      lost: `Every change that ${older} lacks: it may already have been confirmed to a client.`,
      next: { ...command(older, 'recover'), confirm: lossFlags, stop },
    }
  }
  const able = members.filter((member) => isNode(member) && member.report?.hasAuthorityKey === true)
  const target = able.find(({ peer }) => peer.id === source?.name) ?? able[0]
  if (source === undefined || target === undefined) {
    const lack = source === undefined ? 'No usable copy was found.' : 'A recovery needs the keys of a node.'
    const wanted = unreachable.find((member) => source === undefined || isNode(member))
    const offline = 'haechi recover --from DIRECTORY on a node reads a copy of any data directory.'
    const summary = `${cause} ${lack} ${offline} If nothing else is left: ${restoreHint}`
    const outcome = {
      summary,
      saved: 'Nothing so far.',
      lost: 'Everything since your last backup, unless a copy is found.',
    }
    if (wanted === undefined) return { situation: 'nothing-left', ...outcome, next: null }
    return { situation: 'member-down', ...outcome, next: command(wanted.peer.id, 'start') }
  }
  const outcome = { situation: 'quorum-lost', ...outcomeOf(survey, source, unread) } as const
  const asking = [self, ...members].find((member) => awaitsConsent(member, source.name))
  if (asking !== undefined) {
    const summary = `${cause} All members can continue from the log of ${source.name}, and none has to be stopped.`
    return {
      ...outcome,
      summary,
      next: { ...command(asking.peer.id, 'recover', '--from', source.name), confirm: lossFlags },
    }
  }
  const { id } = target.peer
  const meanwhile =
    isWhole(target, survey) && !target.report?.hasLease ? ', or use haechi quorum serve-alone until then' : ''
  const alternative = unreachable.length > 0 ? ` If they can come back, start them instead${meanwhile}.` : ''
  const stop = members.filter((member) => isNode(member) && (member === target || member.peer.id !== source.name))
  const recover = command(id, 'recover', '--from', source.name, '--readmit')
  return {
    ...outcome,
    summary: `${cause}${alternative} A recovery makes ${id} the only voter.`,
    next: { ...recover, confirm: lossFlags, stop: stop.map(({ peer }) => peer.id) },
  }
}

/** Whether the member's repair only waits for an operator to accept the log of `source`. */
export function awaitsConsent({ report }: SurveyedMember, source: string): boolean {
  return report?.repair?.state === 'needs-consent' && report.repair.source === source
}

/** What continuing from `source` keeps and loses. */
export function outcomeOf(
  { members }: Survey,
  { name, revision, origin, unreadable }: Source,
  unread: readonly string[],
): Pick<Advice, 'saved' | 'lost'> & { readonly revision: number } {
  const others = members.filter(({ peer }) => peer.id !== name)
  const holders = others.length > 0 && unreadable === 0 ? `that only ${names(others)} had` : 'after that'
  const isIntact = members.some(({ peer, report }) => peer.id === name && report?.damage === '')
  const lost = [
    `Every change ${isIntact ? holders : 'after that'}: it may already have been confirmed to a client.`,
    ...(unreadable > 0 ? [`Later log entries that cannot be read: at least ${unreadable}.`] : []),
    ...(unread.length > 0 ? [`Not examined, and possibly newer: ${unread.join(', ')}.`] : []),
  ]
  return { revision, saved: `Everything up to revision ${revision} (${origin}), from ${name}.`, lost: lost.join(' ') }
}

/** For a member that cannot ask the others. `nodes`: the other nodes that it last knew. */
export function adviseWithoutIdentity(problem: string, id: string | undefined, nodes: readonly string[]): Advice {
  const cause = `${problem}, and there is no intact spare copy.`
  if (id !== undefined && nodes.length === 0) {
    const summary = `${cause} Copy the file from a backup of this data directory. Without one: ${restoreHint}`
    return { situation: 'keys-lost', summary, saved: 'Nothing without that file.', lost: 'Everything.', next: null }
  }
  return {
    situation: 'must-join',
    summary: `${cause} Run haechi recover on another node. Once the cluster has a quorum, remove this member there, ${joinHint}`,
    saved: 'What the other members have.',
    lost: 'Changes that only this member had, unless another node reads this directory with --from.',
    next:
      id === undefined
        ? command(nodes[0] ?? '', 'recover', '--inspect')
        : { ...command(nodes[0]!, 'node', 'remove', id), confirm: ['--yes'] },
  }
}
