/** Tests the health gate under power cuts and disk damage, with a model of the try counting in `../boot/grub.ts`. */
import test from 'ava'
import { applianceMessages } from '../../messages/en/appliance.ts'
import { coded } from '../../messages/message.ts'
import type { UpdateRecord } from '../../node/operations/updates/agent.ts'
import { bootMemoryOf, type SlotName } from './boot-memory.ts'
import { type GateOptions, passGate } from './gate.ts'

const good: UpdateRecord = {
  version: '0.2.0',
  from: '0.1.0',
  slot: 'B',
  state: 'good',
  reason: '',
  bootId: 'boot-0',
  atEpochMs: 0,
  before: null,
}

/** A machine with 0.1.0 in slot A and 0.2.0 in slot B, which comes first. */
class PlayedMachine {
  readonly memory: Record<string, string> = { ORDER: 'B A', A_OK: '1', A_TRY: '0', B_OK: '1', B_TRY: '0', PROVEN: 'B' }
  record: UpdateRecord | undefined = good
  /** Slots that cannot read the data partition. */
  blind = ''
  /** How many of the next boots end before the health gate, as in a power cut. */
  cuts = 0
  /** A slot that never gets as far as the gate. */
  broken = ''
  starts = 0
  markFails = false
  /** How many of the next writes fail. */
  full = 0
  overrides: Partial<GateOptions> = {}

  #choose(): SlotName {
    const { memory } = this
    const order = memory['ORDER']!.split(' ') as SlotName[]
    let slot = order.find((one) => memory[`${one}_OK`] === '1' && Number(memory[`${one}_TRY`]) < 3)
    if (slot === undefined) {
      Object.assign(memory, { A_TRY: '0', B_TRY: '0' })
      slot = order.find((one) => memory[`${one}_OK`] === '1')!
    }
    memory[`${slot}_TRY`] = String(Math.min(3, Number(memory[`${slot}_TRY`]) + 1))
    return slot
  }

  /** Powers on, optionally with a slot chosen in GRUB's menu. Resolves with the slot that ends up running. */
  async start(wanted?: SlotName): Promise<SlotName> {
    for (;;) {
      if (++this.starts > 30) throw new Error('it restarts for ever')
      const slot = wanted ?? this.#choose()
      if (this.cuts > 0 || this.broken === slot) {
        this.cuts = Math.max(0, this.cuts - 1)
        continue
      }
      const { memory } = this
      let isRestarted = false
      const set = async (values: Record<string, string>) => (Object.assign(memory, values), '')
      const other = slot === 'A' ? 'B' : 'A'
      const isDataLost = this.blind.includes(slot)
      await passGate({
        slot,
        version: slot === 'A' ? '0.1.0' : '0.2.0',
        otherVersion: slot === 'A' ? '0.2.0' : '0.1.0',
        bootId: `boot-${this.starts}`,
        isDataLost,
        record: isDataLost ? undefined : this.record,
        limitMs: 60_000,
        obstacle: async () => '',
        write: async (record) => (this.full-- > 0 ? 'no space left on device' : ((this.record = record), '')),
        bootMemory: bootMemoryOf(
          Object.entries(memory)
            .map(([name, value]) => `${name}=${value}\n`)
            .join(''),
        ),
        remember: set,
        markGood: () => set({ [`${slot}_OK`]: '1', [`${slot}_TRY`]: '0' }),
        stay: () =>
          set({
            ORDER: `${slot} ${other}`,
            [`${slot}_OK`]: '1',
            [`${slot}_TRY`]: '0',
            [`${other}_OK`]: '0',
            [`${other}_TRY`]: '0',
          }),
        leave: () => set({ ORDER: `${other} ${slot}`, [`${other}_OK`]: '1', [`${other}_TRY`]: '0' }),
        restart: async () => void (isRestarted = true),
        now: () => 0,
        clock: () => this.starts++ * 10_000,
        sleep: async () => undefined,
        log: () => undefined,
        warn: () => undefined,
        ...this.overrides,
      })
      if (!isRestarted) return slot
    }
  }
}

test('after three power cuts the machine returns to the proven release', async (t) => {
  const machine = new PlayedMachine()
  machine.cuts = 3
  t.is(await machine.start(), 'B')
  t.is(machine.starts, 5, 'the old one ran once in between')
  t.is(machine.record, good)
  machine.cuts = 2
  t.is(await machine.start(), 'B')
  machine.cuts = 3
  t.is(await machine.start(), 'B', 'and again, months later')
})

test('a proven release that no longer boots is rolled back, and the reason is recorded', async (t) => {
  const machine = new PlayedMachine()
  machine.broken = 'B'
  t.is(await machine.start(), 'A')
  t.is(machine.starts, 8)
  t.like(machine.record, {
    version: '0.2.0',
    from: '0.1.0',
    state: 'rolled-back',
    reason: 'it no longer starts',
    hadProved: true,
  })
  machine.cuts = 3
  t.is(await machine.start(), 'A', 'it stays')
  // After a factory reset nothing is known of the update.
  const reset = new PlayedMachine()
  reset.record = undefined
  reset.broken = 'B'
  t.is(await reset.start(), 'A')
  t.like(reset.record, { version: '0.2.0', from: '0.1.0', slot: 'B', state: 'rolled-back', hadProved: true })
})

test("choosing the older release in GRUB's menu applies to one boot only", async (t) => {
  const machine = new PlayedMachine()
  t.is(await machine.start('A'), 'A')
  t.is(await machine.start(), 'B')
})

test('a release that cannot read the data partition is not marked good', async (t) => {
  const machine = new PlayedMachine()
  machine.memory['PROVEN'] = 'A'
  machine.record = { ...good, state: 'installed' }
  machine.blind = 'B'
  t.is(await machine.start(), 'A')
  t.like(machine.record, { state: 'rolled-back', reason: 'it could not read the data partition' })
  t.is(machine.memory['B_OK'], '0')
})

test('a machine with a damaged data partition reboots at most once, whichever slot was proven', async (t) => {
  for (const proven of ['A', 'B', '']) {
    const machine = new PlayedMachine()
    machine.memory['PROVEN'] = proven
    machine.blind = 'AB'
    const slot = await machine.start()
    t.true(machine.starts <= 2)
    for (let restart = 0; restart < 5; restart++) {
      machine.starts = 0
      t.is(await machine.start(), slot)
      t.true(machine.starts <= 2)
    }
  }
})

test('a release that failed its trial stays if the old release no longer boots', async (t) => {
  const machine = new PlayedMachine()
  machine.memory['ORDER'] = 'A B'
  machine.memory['PROVEN'] = 'A'
  machine.record = { ...good, state: 'unfit', reason: 'no quorum' }
  machine.broken = 'A'
  t.is(await machine.start(), 'B')
  t.like(machine.record, { state: 'good', reason: 'the previous release 0.1.0 did not start' })
  machine.starts = 0
  t.is(await machine.start(), 'B')
  t.is(machine.starts, 1)
})

test('the outcome of an update is recorded once a full data partition has room again', async (t) => {
  const machine = new PlayedMachine()
  machine.record = { ...good, state: 'installed' }
  machine.full = 3
  t.is(await machine.start(), 'B')
  t.is(machine.record.state, 'good')
})

test('the reason of a rollback has a code, and a code that an older release left behind is dropped', async (t) => {
  const waiting = applianceMessages.nodeNotResponding()
  const rolledBack = async (reason: string) => {
    const machine = new PlayedMachine()
    machine.broken = 'B'
    machine.record = { ...good, state: 'on-trial', ...coded('reason', waiting), reason }
    await machine.start()
    return machine.record
  }
  const code = 'appliance.stoppedOnTrialWaiting'
  t.like(await rolledBack(waiting.text), { reasonCoded: { code, params: { reason: waiting } } })
  t.like(await rolledBack('no quorum'), { reasonCoded: { code, params: { reason: 'no quorum' } } })
})
