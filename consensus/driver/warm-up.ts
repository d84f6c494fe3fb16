/**
 * Runs an election in memory to warm up the JIT. A node may be a follower for months, and the leader's code would
 * otherwise be compiled during a failover, while clients wait. Has no side effects.
 */
import { balancedTiming, type Entry, type Message, type NodeId } from '../core/types.ts'
import { Raft } from '../core/raft.ts'

/** Three voters elect a leader, which commits an entry, gets a lease and hands over. Returns whether that succeeded. */
export function warmUp(): boolean {
  const voters = ['a', 'b', 'c'].map((id) => ({ id, role: 'node' as const, address: '', apiAddress: '' }))
  const cores = new Map<NodeId, Raft>(
    voters.map(({ id }, at) => [
      id,
      new Raft({
        id,
        timing: balancedTiming,
        promisedMs: 0,
        random: () => at / voters.length,
        now: 0,
        hardState: { term: 0, vote: '' },
        membership: { voters, learners: [] },
        snapshot: undefined,
        entries: [],
      }),
    ]),
  )
  /** One entry store serves all three simulated voters, because their logs never conflict. */
  const log = new Map<number, Entry>()
  let handedOver = false
  for (let now = 0; now < 2000; now += 10) {
    for (const core of cores.values()) {
      core.tick(now)
      deliver(cores, log, core, now)
      if (core.lease(now) === undefined) continue
      if (handedOver) return true
      handedOver = core.transfer(undefined, now).ok
    }
  }
  return false
}

/** Treats the pending writes of `from` as durable at once, and delivers its messages. */
function deliver(cores: ReadonlyMap<NodeId, Raft>, log: Map<number, Entry>, from: Raft, now: number): void {
  const messages: Message[] = []
  for (let ready = from.ready(); ready !== undefined; ready = from.ready()) {
    messages.push(...ready.independent, ...ready.immediate, ...ready.afterPersist)
    if (ready.hardState !== undefined) from.hardStateStored(ready.hardState, now)
    for (const entry of ready.append) log.set(entry.index, entry)
    const last = ready.append.at(-1)
    if (last !== undefined) from.persisted(last.index, last.term, now)
  }
  for (const message of messages) {
    const to = cores.get(message.to)
    if (to === undefined) continue
    const isLoaded = message.type !== 'append' || message.count === 0
    const entries = isLoaded ? [] : Array.from({ length: message.count }, (_, i) => log.get(message.prevIndex + 1 + i)!)
    to.step(isLoaded ? message : { ...message, entries }, now)
    deliver(cores, log, to, now)
  }
}
