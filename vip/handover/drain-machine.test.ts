/** The lease machine's rule for drains. */
import test from 'ava'
import type { Desired } from '../kernel/types.ts'
import { handOverWithinMs, VipMachine, type VipEvent } from '../machine.ts'

const name = 'front'
const spec = { name, address: '192.0.2.1', prefixLength: 24, interface: 'eth0', announcer: 'kernel' } as const
const plan = { type: 'drain', name, timeoutMs: 5000 } as const
const lease = (term: number): VipEvent => ({ type: 'lease', lease: { term, untilMs: 1e9 } })
const deadlines = ({ drains }: Desired): (number | undefined)[] => drains.map(({ deadlineMs }) => deadlineMs)

function after(...events: readonly VipEvent[]): VipMachine {
  const machine = new VipMachine()
  const start = [
    { type: 'configure', vips: [spec] },
    { type: 'guarded', name },
    { type: 'ready', ready: true },
  ] as const
  for (const event of [...start, lease(1), { type: 'acquired', name } as const, ...events]) machine.step(event, 0)
  return machine
}

test('a drain lasts from the release to its deadline, and opens nothing', (t) => {
  const machine = after(plan)
  const released = machine.step({ type: 'close' }, 100)
  t.deepEqual(deadlines(released), [5100])
  t.like(released, { open: [], announce: [], untilMs: 0, wakeMs: 5100 })
  t.deepEqual(deadlines(machine.step(plan, 5099)), [5100], 'it cannot be extended')
  t.deepEqual(deadlines(machine.step({ type: 'tick' }, 5100)), [])
})

test('nothing drains without a plan, or after a hand-over that did not happen', (t) => {
  t.deepEqual(deadlines(after().step({ type: 'close' }, 1)), [])
  t.deepEqual(deadlines(after(plan).step({ type: 'close' }, handOverWithinMs)), [])
})

const endings: Readonly<Record<string, VipEvent>> = {
  'the VIP comes back': lease(2),
  'the data plane ends': { type: 'ready', ready: false },
  'the link goes down': { type: 'link', interface: 'eth0', error: 'down' },
  'the VIP is removed': { type: 'configure', vips: [] },
  'no connection is left': { type: 'drained', name },
}
for (const [title, event] of Object.entries(endings)) {
  test(`a drain ends when ${title}`, (t) => {
    t.deepEqual(deadlines(after(plan, { type: 'close' }).step(event, 1)), [])
  })
}

const keep = { type: 'keep' } as const
const lost = { type: 'lease', lease: null } as const

test('a VIP that was lost without a hand-over drains without a deadline when its new holder asks, and opens nothing', (t) => {
  const machine = after(lost)
  t.deepEqual(deadlines(machine.step({ type: 'tick' }, 1)), [])
  const kept = machine.step(keep, 2)
  t.deepEqual(deadlines(kept), [Infinity])
  t.like(kept, { open: [], announce: [], untilMs: 0 })
  t.deepEqual(deadlines(machine.step({ type: 'limit-drains', timeoutMs: 30 }, 1e6)), [1e6 + 30])
})

test('bug: a lost carrier does not end a drain without a deadline', (t) => {
  const down = { type: 'link', interface: 'eth0', error: 'down' } as const
  t.deepEqual(deadlines(after(lost, keep).step(down, 1)), [Infinity])
  t.deepEqual(deadlines(after(down).step(keep, 1)), [Infinity])
})

test('a lease that has expired during a pause counts as lost in the very step that asks', (t) => {
  t.deepEqual(deadlines(after().step(keep, 2e9)), [Infinity])
  t.deepEqual(deadlines(after().step(keep, 1)), [])
})

test('a node that catches up after its pause keeps its connections, and one whose data plane ended has none', (t) => {
  const catchingUp = { type: 'ready', ready: false, hasDataPlane: true } as const
  t.deepEqual(deadlines(after(lost, catchingUp, keep).step(catchingUp, 1)), [Infinity])
  const restart = [false, true].map((ready) => ({ type: 'ready', ready }) as const)
  t.deepEqual(deadlines(after(lost, ...restart).step(keep, 1)), [])
})

test('a planned hand-over keeps nothing beyond its deadline, even if it had nothing to drain', (t) => {
  t.deepEqual(deadlines(after(plan, { type: 'close' }).step(keep, 1)), [5000])
  t.deepEqual(deadlines(after(plan, { type: 'close' }).step(keep, 6000)), [])
  t.deepEqual(deadlines(after(plan, { type: 'drained', name }, { type: 'close' }).step(keep, 1)), [])
})

test('the move that undoes a failover after a pause has no deadline, and other hand-overs have theirs', (t) => {
  const followsPause = { type: 'follows-pause', name } as const
  const undo = { ...plan, mayUndoPause: true }
  t.deepEqual(deadlines(after(followsPause, undo).step({ type: 'close' }, 0)), [Infinity])
  t.deepEqual(deadlines(after(followsPause, plan).step({ type: 'close' }, 0)), [5000])
  t.deepEqual(deadlines(after(undo).step({ type: 'close' }, 0)), [5000])
})

test('a drain continues through a new prefix length, but not on another interface or a refused VIP', (t) => {
  const change = (settings: object): VipEvent => ({ type: 'configure', vips: [{ ...spec, ...settings }] })
  const longer = change({ prefixLength: 32 })
  t.like(after(lost, keep).step(longer, 1), {
    open: [],
    drains: [{ spec: { prefixLength: 32 }, deadlineMs: Infinity }],
  })
  t.deepEqual(deadlines(after(lost, keep).step(change({ interface: 'eth1' }), 1)), [])
  t.deepEqual(deadlines(after(lost, keep, longer).step({ type: 'refused', name, error: 'occupied' }, 1)), [])
})
