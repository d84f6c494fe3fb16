/** Tests the rolling update in the replicated state: one update, and one machine, at a time. */
import test from 'ava'
import type { Command, Outcome } from './types.ts'
import { encodeCommand } from './encoding/command.ts'
import { ClusterState } from './machine/state.ts'
import type { UpdateStep } from './update-job.ts'

const actor = { name: 'olga', from: '', node: 'n1' }
const members = {
  voters: ['n1', 'n2', 'w'].map((id) => ({
    id,
    role: id === 'w' ? 'witness' : 'node',
    address: `${id}:1`,
    apiAddress: '',
  })),
  learners: [],
}

class Log {
  readonly state = ClusterState.empty()
  #index = 0

  constructor() {
    this.state.apply({
      index: ++this.#index,
      term: 1,
      type: 'membership',
      data: new TextEncoder().encode(JSON.stringify(members)),
    })
    this.run(
      { kind: 'raise-level', to: 2, support: members.voters.map(({ id }) => ({ id, commandLevel: 2, version: '' })) },
      1,
    )
  }

  run(body: object, level = 2): Outcome {
    const command = { id: `c${++this.#index}`, actor, atEpochMs: 1000 + this.#index, level, ...body } as Command
    return this.state.apply({ index: this.#index, term: 1, type: 'command', data: encodeCommand(command) })!
  }

  start(updateId: string, by = 'olga'): Outcome {
    const machines = members.voters.map(({ id, role }) => ({ id, role, version: '0.1.0' }))
    return this.run({
      kind: 'update-start',
      actor: { ...actor, name: by },
      updateId,
      version: '0.2.0',
      sha256: 'a'.repeat(64),
      bytes: 10,
      allowDowngrade: false,
      allowInterruption: false,
      machines,
    })
  }

  step(machine: string, step: UpdateStep, text = ''): Outcome {
    return this.run({ kind: 'update-step', updateId: 'u1', machine, step, percent: 0, text })
  }
}

test('a second concurrent update is refused, naming the user who started the first', (t) => {
  const log = new Log()
  t.is(log.start('u1').code, 'ok')
  const second = log.start('u2', 'kim')
  t.like(second, { code: 'invalid', detail: 'olga has started an update to 0.2.0, and it is under way' })
  t.is(log.state.update?.id, 'u1')
})

test('machines update one at a time, and the update ends with the last one', (t) => {
  const log = new Log()
  log.start('u1')
  t.like(log.step('n1', 'leaving'), { code: 'invalid', detail: 'n1 is not ready' })
  for (const id of ['n1', 'n2', 'w']) log.step(id, 'ready')
  t.is(log.step('w', 'leaving').code, 'ok')
  t.like(log.step('n1', 'leaving'), { code: 'invalid', detail: 'w has its turn' })
  for (const step of ['installing', 'restarting', 'done'] as const) log.step('w', step)
  t.like(log.step('w', 'ready'), { code: 'invalid' }, 'it has come to its end')
  for (const id of ['n2', 'n1'])
    for (const step of ['leaving', 'installing', 'restarting', 'done'] as const) t.is(log.step(id, step).code, 'ok')
  t.like(log.state.update, { state: 'done', reason: '' })
  t.is(log.start('u3').code, 'ok', 'the next one may begin')
})

test('a machine’s rollback stops the update, and the others keep their versions', (t) => {
  const log = new Log()
  log.start('u1')
  for (const id of ['n1', 'n2', 'w']) log.step(id, 'ready')
  log.step('n2', 'leaving')
  log.step('n2', 'rolled-back', 'it did not start')
  t.like(log.state.update, { state: 'stopped', reason: 'n2 went back to its old release: it did not start' })
  t.is(log.step('n1', 'leaving').code, 'invalid')
  t.like(log.state.audit(undefined, 1)[0], { action: 'update.step', detail: 'n2: rolled-back, it did not start' })
})

test('after a cancellation, the updating machine finishes and no other starts', (t) => {
  const log = new Log()
  log.start('u1')
  for (const id of ['n1', 'n2', 'w']) log.step(id, 'ready')
  log.step('w', 'restarting')
  log.run({ kind: 'update-cancel', updateId: 'u1' })
  t.like(log.state.update, { state: 'cancelled', reason: 'cancelled by olga' })
  t.is(log.step('n1', 'leaving').code, 'invalid')
  t.like(log.start('u2'), { code: 'invalid', detail: 'w still has to end its turn of the last update' })
  t.is(log.step('w', 'done').code, 'ok')
  t.is(log.state.update?.state, 'cancelled')
  t.is(log.start('u2').code, 'ok')
})

test('bug: a machine that was removed during its update does not block later updates', (t) => {
  const log = new Log()
  log.start('u1')
  for (const id of ['n1', 'n2', 'w']) log.step(id, 'ready')
  log.step('w', 'restarting')
  log.run({ kind: 'update-cancel', updateId: 'u1' })
  const machines = [
    { id: 'n1', role: 'node', version: '0.1.0' },
    { id: 'n2', role: 'node', version: '0.1.0' },
  ]
  t.is(
    log.run({
      kind: 'update-start',
      updateId: 'u2',
      version: '0.2.0',
      sha256: 'a'.repeat(64),
      bytes: 10,
      allowDowngrade: false,
      allowInterruption: false,
      machines,
    }).code,
    'ok',
  )
})

test('an update survives a snapshot byte for byte', (t) => {
  const log = new Log()
  log.start('u1')
  log.step('n1', 'ready')
  const restored = ClusterState.restore([...log.state.snapshot()])
  t.deepEqual(restored.update, log.state.update)
  t.is(restored.hash(), log.state.hash())
  t.is(
    log.run({ kind: 'update-cancel', updateId: 'u1' }, 1).code,
    'invalid',
    'an older version does not know the command',
  )
})
