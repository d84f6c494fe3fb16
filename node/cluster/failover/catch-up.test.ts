import { setImmediate as turn } from 'node:timers/promises'
import test from 'ava'
import { absenceMs, CatchUp } from './catch-up.ts'
import { LocalReadiness } from './local-readiness.ts'
import { readiness } from './readiness.ts'

const following = { role: 'follower', leader: 'other' }
const leaderless = { role: 'follower', leader: '' }

/** A node that has just started with five committed entries, and has not heard a leader. */
function started() {
  let nowMs = 0
  const status = { ...leaderless, term: 1, commitIndex: 5, lastIndex: 5, leaseRemainingMs: 0 }
  const reads = []
  const consensus = { status: () => ({ ...status }), readIndex: () => new Promise((resolve) => reads.push(resolve)) }
  const catchUp = new CatchUp({ consensus: () => consensus, changed() {}, now: () => nowMs })
  const node = {
    catchUp,
    mayServe: () => catchUp.behindIndex === undefined,
    set(change) {
      Object.assign(status, change)
      catchUp.update()
    },
    run(ms) {
      for (const endMs = nowMs + ms; nowMs < endMs; catchUp.update()) nowMs += 100
    },
    pause: (ms) => void (nowMs += ms),
    async reply(result) {
      await turn()
      for (const resolve of reads.splice(0)) resolve(typeof result === 'number' ? { ok: true, index: result } : result)
      await turn()
    },
  }
  catchUp.update()
  return node
}

async function standby() {
  const node = started()
  node.set(following)
  await node.reply(5)
  node.catchUp.served(5)
  return node
}

test('a restarted node is no standby at its own commit index, only at the leader’s', async (t) => {
  const node = started()
  node.catchUp.served(5)
  t.true(node.catchUp.isUnconfirmed)
  node.set(following)
  t.false(node.mayServe())
  await node.reply(34)
  node.catchUp.served(33)
  t.like(node.catchUp, { behindIndex: 34, isUnconfirmed: true })
  node.catchUp.served(34)
  t.like(node.catchUp, { behindIndex: undefined, isUnconfirmed: false })
})

for (const [absence, leave] of Object.entries({
  partition: (node) => (node.set(leaderless), node.run(absenceMs + 100)),
  pause: (node) => node.pause(absenceMs + 100),
}))
  test(`a node that returns from a ${absence} serves only after it has applied what it missed`, async (t) => {
    const node = await standby()
    leave(node)
    node.set(following)
    t.false(node.mayServe())
    await node.reply(34)
    t.false(node.mayServe())
    node.catchUp.served(34)
    t.true(node.mayServe())
  })

test('a paused leader does not confirm itself with its old log', async (t) => {
  const node = await standby()
  node.set({ role: 'leader', leader: 'self', term: 2, lastIndex: 6 })
  node.pause(absenceMs + 100)
  node.set({})
  node.set({ ...following, term: 3 })
  t.false(node.mayServe())
})

test('a returning node that wins an election does not serve before it has applied its log', (t) => {
  const node = started()
  node.catchUp.served(5)
  node.set({ role: 'leader', leader: 'self', term: 2, lastIndex: 35 })
  t.is(node.catchUp.behindIndex, 34)
  node.catchUp.served(34)
  t.true(node.mayServe())
})

test('unapplied changes and a stalled disk delay no failover, to this node or to another', async (t) => {
  for (const next of [
    { role: 'leader', leader: 'self' },
    { role: 'follower', leader: 'third' },
  ]) {
    const node = await standby()
    node.set({ commitIndex: 30, lastIndex: 34, storage: { state: 'stalled' } })
    node.run(60_000)
    node.set(leaderless)
    node.run(1000)
    node.set({ ...next, term: 2, lastIndex: 35 })
    t.like(node.catchUp, { behindIndex: undefined, isUnconfirmed: false })
  }
})

test('a node that wins a long election has missed nothing, and serves at once', async (t) => {
  const node = await standby()
  node.set({ ...leaderless, lastIndex: 34 })
  node.run(60_000)
  node.set({ role: 'leader', leader: 'self', term: 2, lastIndex: 35 })
  t.true(node.mayServe())
})

test('without a leader a node may serve what it has, also if the leader fails during its return', async (t) => {
  const node = started()
  t.false(node.mayServe())
  node.catchUp.served(5)
  t.true(node.mayServe())
  node.set(following)
  await node.reply(34)
  node.set({ ...leaderless, commitIndex: 20 })
  t.false(node.mayServe())
  node.catchUp.served(20)
  t.true(node.mayServe())
})

test('a node that has kept its VIP groups without a leader keeps them when one appears', async (t) => {
  const node = await standby()
  node.set({ ...leaderless, leaseRemainingMs: 200 })
  node.run(60_000)
  node.set(following)
  t.true(node.mayServe())
})

test('an unconfirmed node reports itself as not ready, unless it leads or holds VIPs', (t) => {
  const reported = (isUnconfirmed, status) => {
    let report
    const consensus = { status: () => status, gossip: (data) => (report = data[1]) }
    const own = new LocalReadiness(
      { consensus, log() {}, vips: { macs: () => [], setReady() {} } },
      { cutOff: '', reached: 0 },
    )
    Object.assign(own.catchUp, { behindIndex: undefined, isUnconfirmed })
    own.setReady(true, '')
    return report
  }
  t.is(reported(true, { role: 'follower', leaseRemainingMs: 0 }), readiness.notReady)
  t.is(reported(false, { role: 'follower', leaseRemainingMs: 0 }), readiness.ready)
  t.is(reported(true, { role: 'follower', leaseRemainingMs: 100 }), readiness.ready)
  t.is(reported(true, { role: 'leader', leaseRemainingMs: 0 }), readiness.ready)
})

test('a ready data plane opens no VIP until the node has caught up', (t) => {
  const opened = []
  const status = { ...leaderless, commitIndex: 5, leaseRemainingMs: 0 }
  const vips = { macs: () => [], setReady: (ready) => opened.push(ready) }
  const node = { consensus: { status: () => status, gossip() {} }, log() {}, vips }
  const own = new LocalReadiness(node, { cutOff: '', reached: 0 }, () => undefined)
  own.setReady(true, '')
  own.catchUp.served(4)
  t.false(opened.includes(true))
  own.catchUp.served(5)
  t.true(own.ready && opened.at(-1))
})

test('a node that has not heard the leader yet waits for it instead of using its stored state', async (t) => {
  const resumed = started()
  resumed.run(60_000)
  resumed.pause(60_000)
  for (const node of [started(), resumed]) {
    const index = node.catchUp.accessIndex()
    node.set(following)
    await node.reply(34)
    t.deepEqual(await index, { ok: true, index: 34 })
  }
})

test('a node authorizes against its stored state only while it hears no leader', async (t) => {
  const node = started()
  const index = node.catchUp.accessIndex()
  node.run(absenceMs + 100)
  t.deepEqual(await index, { ok: true, index: 5, mayBeStale: true })
  node.set(following)
  const refused = node.catchUp.accessIndex()
  await node.reply({ ok: false, code: 'timeout' })
  t.false((await refused).ok)
})
