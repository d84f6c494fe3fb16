import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as turn } from 'node:timers/promises'
import test from 'ava'
import type { StorageFault } from '../../base/ipc/link.ts'
import { probeWrite, StorageWatch } from './watch.ts'

/** A node whose disk probes the test completes, and a peer that receives its gossip. */
function members() {
  const world = { now: 0, logFault: undefined as StorageFault | undefined, probes: [] as PromiseWithResolvers<void>[] }
  const now = (): number => world.now
  const peer = new StorageWatch({ probe: () => Promise.resolve(), logFault: () => undefined, gossip() {}, now })
  const own = new StorageWatch({
    probe: () => world.probes[world.probes.push(Promise.withResolvers()) - 1]!.promise,
    diskWaitsForCpu: () => false,
    logFault: () => world.logFault,
    gossip: (data) => peer.heard('a', data),
    now,
  })
  const tickAt = (ms: number): void => {
    world.now = ms
    own.tick()
  }
  return { world, own, peer, tickAt }
}

test('a hanging disk probe counts as a stall and blocks one thread; peers learn of the stall and its end', async (t) => {
  const { world, own, peer, tickAt } = members()
  tickAt(0)
  tickAt(1000)
  t.deepEqual(own.faults('a'), {})
  tickAt(60_000)
  t.is(world.probes.length, 1)
  t.deepEqual(peer.faults('b'), { a: { state: 'stalled', forMs: 60_000 } })
  world.probes[0]!.resolve()
  await turn()
  tickAt(60_500)
  t.deepEqual(peer.faults('b'), {})
})

test('a full disk counts as a storage failure, but a lack of file descriptors does not', async (t) => {
  const { world, own, peer, tickAt } = members()
  for (const [i, code] of ['EMFILE', 'ENOSPC'].entries()) {
    t.is(own.own, undefined)
    tickAt(i * 3000)
    world.probes[i]!.reject(Object.assign(new Error(code), { code }))
    await turn()
  }
  tickAt(3500)
  t.deepEqual(peer.of('a'), { state: 'failing', forMs: 500, canVote: true })
  world.now = 6000
  t.is(peer.of('a'), undefined, 'the report of a silent member expires')
})

test('one slow write of the log is no fault, a lasting one is; malformed gossip is ignored', (t) => {
  const { world, own } = members()
  own.heard('b', new Uint8Array([1]))
  own.heard('b', new Uint8Array(16).fill(9, 0, 1))
  world.logFault = { state: 'stalled', forMs: 300 }
  t.deepEqual(own.faults('a'), {})
  world.logFault = { state: 'stalled', forMs: 1500 }
  t.deepEqual(own.faults('a'), { a: world.logFault })
})

test('the probe leaves no file behind', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-probe-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  await probeWrite(directory)
  t.deepEqual(readdirSync(directory), [])
})

test('bug: a probe that makes progress or waits for a CPU is no stall', (t) => {
  const world = { now: 0, waitsForCpu: false, progress() {} }
  const watch = new StorageWatch({
    probe: (onProgress) => new Promise(() => (world.progress = onProgress)),
    diskWaitsForCpu: () => world.waitsForCpu,
    logFault: () => undefined,
    gossip() {},
    now: () => world.now,
  })
  const stateAt = (now: number, waitsForCpu: boolean) => {
    Object.assign(world, { now, waitsForCpu })
    return watch.own?.state
  }
  watch.probe()
  t.is(stateAt(5000, true), undefined)
  world.progress()
  t.is(stateAt(6000, false), undefined)
  t.is(stateAt(7500, false), undefined)
  t.is(stateAt(7501, false), 'stalled')
  t.is(stateAt(8000, true), 'stalled')
})

test('a disk whose writes take 2 s is slow, not stalled, and peers learn of that and of its end', async (t) => {
  const { world, own, peer, tickAt } = members()
  for (const [round, writeMs] of [2000, 1500, 1800, 5].entries()) {
    t.deepEqual(peer.slowDisks('b'), round === 3 ? { a: 1800 } : {})
    tickAt(round * 3000)
    tickAt(round * 3000 + writeMs)
    t.deepEqual([own.own, own.isBlocked], [undefined, writeMs > 1000])
    world.probes[round]!.resolve()
    await turn()
    tickAt(round * 3000 + 2500)
  }
  t.deepEqual([own.slowDisks('a'), peer.slowDisks('b')], [{}, {}])
})

test('peers learn of damaged files, and of their rewrite', (t) => {
  const { own, peer, tickAt } = members()
  own.setFiles({ isDamaged: true, isFull: false, rewrites: 0 })
  tickAt(500)
  t.deepEqual(peer.of('a'), { state: 'damaged', forMs: 500 })
  own.setFiles({ isDamaged: false, isFull: false, rewrites: 1 })
  tickAt(1500)
  t.is(peer.of('a'), undefined)
  t.deepEqual(peer.rewrites('b'), { a: { count: 1, agoMs: 1000 } })
})

test('bug: peers learn that a full disk still takes votes, unless the reserve is missing or the log fails', async (t) => {
  const { world, own, peer, tickAt } = members()
  const canVoteAfter = async (code: string): Promise<boolean> => {
    own.probe()
    world.probes.at(-1)!.reject(Object.assign(new Error(code), { code }))
    await turn()
    tickAt(0)
    return peer.faults('b')['a']!.canVote === true
  }
  t.true(await canVoteAfter('ENOSPC'))
  t.false(await canVoteAfter('EIO'))
  world.logFault = { state: 'failing', forMs: 0 }
  t.false(await canVoteAfter('ENOSPC'))
  world.logFault = undefined
  own.setFiles({ isDamaged: false, isFull: true, lacksReserve: true, rewrites: 0 })
  t.false(await canVoteAfter('ENOSPC'))
})
