/**
 * After a disaster: what the cluster must report and do by itself, and that the commands which it asks for bring it
 * back. The operator sees only what the members report. The checks also know what each has applied.
 */
import { find, isVoter } from '../../../consensus/core/membership.ts'
import type { Membership } from '../../../consensus/core/types.ts'
import { groupByHistory } from '../../../consensus/recovery/histories.ts'
import { peer } from '../../../consensus/scenarios/harness.ts'
import { contains, diverge } from './history.ts'
import type { Machine } from './machine.ts'
import type { Site } from './site.ts'

/** Covers a repair request that times out, and the wait for a member with a newer log. */
const settleMs = 30_000
/** A request for a command must last this long, because nobody acts faster. */
const readingMs = 1500
/** How long members that do not list each other are watched. */
const strangersMs = 5000
const maxCommands = 3

type Situation = 'healthy' | 'fork' | 'needs-consent' | 'no-copy' | 'unclear'

export function recover(site: Site): void {
  const { counts } = site
  for (let commands = 0; commands <= maxCommands; commands += 1) {
    const situation = settle(site)
    site.note('', `— ${situation} —`)
    if (situation === 'healthy') {
      if (commands === 0) counts.selfHealed += 1
      return checkFailover(site)
    }
    if (situation === 'no-copy') return void (counts.noCopy += 1)
    // These need a forced recovery or a new join, which work on files.
    if (situation !== 'needs-consent' && haveDifferentMembers(site)) return checkUnlistedForks(site)
    if (situation === 'unclear') fail(site, 'the cluster neither heals nor asks for a command')
    if (situation === 'fork') resolveFork(site)
    else giveConsent(site)
  }
  fail(site, `${maxCommands} commands do not bring the cluster back`)
}

function settle(site: Site): Situation {
  let situation: Situation = 'unclear'
  let sinceMs = site.time.now
  const isSettled = (): boolean => {
    const before = situation
    situation = situationOf(site)
    if (situation !== before) sinceMs = site.time.now
    if (situation === 'unclear') return site.time.now >= sinceMs + strangersMs && haveDifferentMembers(site)
    return situation === 'healthy' || site.time.now >= sinceMs + readingMs
  }
  return site.reaches(isSettled, settleMs) ? situation : 'unclear'
}

function situationOf(site: Site): Situation {
  const { all } = site
  if (all.some(({ forkedPeers }) => forkedPeers.length > 0)) return 'fork'
  if (all.some(({ repair }) => repair?.state === 'needs-consent')) return 'needs-consent'
  if (
    all.every(({ driver }) => driver?.core.isLogRestored !== true) &&
    all.some(({ isDamaged }) => isDamaged) &&
    all.every(({ isDamaged, driver, repair }) => isDamaged || driver !== undefined || repair?.state === 'no-copy')
  )
    return 'no-copy'
  const [holder] = site.judge.holders
  if (holder === undefined) return 'unclear'
  const { membership, lastIndex } = holder.driver!.core
  const isCurrent = ({ id, driver, applied, known }: Machine): boolean =>
    driver?.core.leader === holder.id &&
    driver.core.isLogRestored &&
    isVoter(membership, id) &&
    // Until the leader has compared the logs, a member may have an entry that a reverted majority has forgotten.
    (id === holder.id || holder.driver!.core.progress(id)?.matchIndex === lastIndex) &&
    applied === holder.applied &&
    contains(applied, known.lastCommand)
  const isComplete = membership.voters.length === all.length && membership.anchor === undefined
  return isComplete && holder.applied.index === lastIndex && all.every(isCurrent) ? 'healthy' : 'unclear'
}

/** Whether a machine has forgotten a join or a removal, or stopped before such a change was complete. */
function haveDifferentMembers({ all }: Site): boolean {
  const differs = (membership: Membership): boolean =>
    membership.voters.length + membership.learners.length !== all.length || all.some(({ id }) => !find(membership, id))
  return all.some(({ members, driver }) => {
    if (driver === undefined) return differs(members)
    const { id, isLogRestored, membership, membershipIndex, knownCommitIndex, certainMembership, leader } = driver.core
    // A member that follows a leader must catch up.
    if (leader !== '' && leader !== id) return false
    if (isLogRestored && !isVoter(membership, id)) return true
    if (differs(membership)) return true
    return membershipIndex > knownCommitIndex && differs(certainMembership)
  })
}

/** If a machine lists one with another history, both report a fork. */
function checkUnlistedForks(site: Site): void {
  const { all } = site
  site.counts.differentMembers += 1
  const reportsFork = ({ driver, forkedPeers }: Machine): boolean =>
    forkedPeers.length > 0 || driver!.status().unlistedForks !== undefined
  const isHidden = (a: Machine, b: Machine): boolean =>
    a.driver !== undefined &&
    b.driver !== undefined &&
    find(a.driver.core.membership, b.id) !== undefined &&
    diverge(a.known, b.known) &&
    !(reportsFork(a) && reportsFork(b))
  if (!site.reaches(() => !all.some((a) => all.some((b) => isHidden(a, b))), settleMs))
    fail(site, 'a fork across a join or removal is not reported on both sides')
}

/** `haechi recover` on a damaged member, when the newest intact log may lack changes. */
function giveConsent(site: Site): void {
  const machine = site.pick(site.all.filter(({ repair }) => repair?.state === 'needs-consent'))
  site.note(machine.id, 'gets consent to its repair')
  site.counts.consents += 1
  machine.repair!.hasConsent = true
  for (const other of site.all) if (other.repair !== undefined) other.forget()
}

/** A fork is named on both sides while one node serves, also after restarts. Then `haechi recover --keep` ends it. */
function resolveFork(site: Site): void {
  const { all, judge } = site
  site.counts.forks += 1
  const lists = ({ driver }: Machine, { id }: Machine): boolean =>
    driver !== undefined && find(driver.core.membership, id) !== undefined
  const isNamed = (): boolean =>
    all.every((a) =>
      all.every((b) => !lists(a, b) || !lists(b, a) || !diverge(a.known, b.known) || a.forkedPeers.includes(b.id)),
    )
  if (site.random() < 0.3) {
    for (const machine of all.filter(() => site.random() < 0.6)) {
      machine.compact()
      site.run(30)
      machine.powerOff()
      machine.start()
    }
    site.run(readingMs)
  }
  // Followers compare their histories less often, and the operator need not wait for that.
  if (site.random() < 0.5 && !site.reaches(isNamed, 12_000))
    fail(site, 'a member does not name a peer with another history')
  if (!site.reaches(() => judge.holders.length === 1 || !canServe(site), 8000))
    fail(site, 'no node serves during the fork')
  if (situationOf(site) !== 'fork' || haveDifferentMembers(site)) return
  if (new Set(all.flatMap(({ driver, known }) => (driver ? known : []))).size < 2)
    fail(site, 'a fork is reported between equal histories')
  const reports = all.flatMap((machine) => {
    const { id, role, driver, forkedPeers } = machine
    return driver === undefined ? [] : { ...driver.status(), peer: peer(id, role), differs: forkedPeers, machine }
  })
  const groups = groupByHistory(reports)
  const kept = site.pick(groups)
  site.note(kept[0]!.id, 'has the history that the operator keeps')
  for (const { machine } of groups.filter((group) => group !== kept).flat()) {
    machine.leaveHistory(kept[0]!.membership)
    site.run(site.between(0, 100))
  }
  for (const other of all) if (other.repair !== undefined) other.forget()
}

/** Whether one history has a node and a majority of its voters, with its anchor. */
function canServe({ all }: Site): boolean {
  return all.some(({ id, role, driver, forkedPeers }) => {
    if (driver === undefined || role !== 'node') return false
    const { membership } = driver.core
    const side = all.filter(
      (other) =>
        other.driver?.core.isLogRestored &&
        isVoter(membership, other.id) &&
        !forkedPeers.includes(other.id) &&
        forkedPeers.every((rival) => other.forkedPeers.includes(rival)),
    )
    const has = (wanted: string): boolean => side.some((other) => other.id === wanted)
    return (
      side.length * 2 > membership.voters.length &&
      has(id) &&
      side.every((other) => has(other.driver!.core.membership.anchor ?? id))
    )
  })
}

/** A healthy cluster accepts a change, and keeps it when the holder fails. */
function checkFailover(site: Site): void {
  const commits = (): boolean => {
    let isAcknowledged = false
    return site.reaches(() => {
      if (!isAcknowledged) for (const holder of site.judge.holders) site.write(holder, () => (isAcknowledged = true))
      return isAcknowledged
    }, 6000)
  }
  if (!commits()) fail(site, 'the recovered cluster accepts no change')
  const [holder] = site.judge.holders
  if (holder === undefined || site.machines.size < 3 || site.all.some(({ isDamaged }) => isDamaged)) return
  if (site.all.every((other) => other === holder || other.role === 'witness')) return
  holder.powerOff()
  if (!commits()) fail(site, 'the recovered cluster does not fail over')
  if (site.all.some(({ known }) => diverge(known, holder.known))) fail(site, 'the failover loses a change')
}

function fail(site: Site, message: string): never {
  for (const machine of site.all) site.note(machine.id, `state: ${machine.describe()}`)
  return site.fail(message)
}
