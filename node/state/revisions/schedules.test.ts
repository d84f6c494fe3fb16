/** Tests the commands for scheduled changes. */
import test from 'ava'
import { stateLimits } from '../bounded.ts'
import { encode, encodeCommand } from '../encoding/command.ts'
import { ClusterState } from '../machine/state.ts'
import type { Command, Outcome } from '../types.ts'

const actor = { name: 'kim', from: '192.0.2.7', node: 'n1' }
const system = { name: 'system', from: '', node: 'n1' }
const web = (port: number) =>
  ({ haechi: 1, pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.1', port }] }] }) as never

type Body = Command extends infer C
  ? C extends Command
    ? Omit<C, 'id' | 'actor' | 'atEpochMs'> & Partial<Pick<C, 'actor' | 'level'>>
    : never
  : never

class Cluster {
  state = ClusterState.empty()
  #next = 0

  constructor() {
    const membership = new TextEncoder().encode(
      JSON.stringify({ voters: [{ id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' }], learners: [] }),
    )
    this.state.apply({ index: 1, term: 1, type: 'membership', data: membership })
    this.run({ kind: 'raise-level', level: 1, to: 2, support: [{ id: 'n1', commandLevel: 2, version: '' }] })
    this.run({ kind: 'config-apply', expectRevision: 0, document: web(80), comment: '' })
  }

  run(body: Body): Outcome {
    const data = encodeCommand({
      id: `c${++this.#next}`,
      actor,
      atEpochMs: 1000 + this.#next,
      level: 2,
      ...body,
    } as Command)
    return this.state.apply({ index: this.state.appliedIndex + 1, term: 1, type: 'command', data })!
  }

  put(scheduleId: string, port = 8080, expectRevision = this.state.revision): Outcome {
    return this.run({
      kind: 'schedule-put',
      scheduleId,
      dueEpochMs: 1_797_732_000_000,
      expectRevision,
      document: web(port),
      comment: 'tonight',
    })
  }
}

test('a scheduled change is applied once with its author’s name, and is then removed', (t) => {
  const cluster = new Cluster()
  t.like(cluster.put('s1'), { code: 'ok', revision: 1 })
  const [schedule] = cluster.state.schedules
  t.like(schedule, { id: 's1', actor, comment: 'tonight', baseRevision: 1, refusal: '' })
  t.is(
    cluster.state.audit(undefined, 1)[0]!.detail,
    's1 for 2026-12-20 02:00:00Z\n“tonight”\npool web: member a: port 80 → 8080',
  )
  const document = JSON.parse(schedule!.text)
  const apply = { kind: 'schedule-apply', scheduleId: 's1', document, actor: system } as const
  t.is(cluster.run({ ...apply, expectRevision: 7 }).code, 'revision-conflict')
  t.is(cluster.state.schedules.length, 1)
  t.like(cluster.run({ ...apply, expectRevision: 1 }), { code: 'ok', revision: 2 })
  t.like(cluster.state.current, { author: 'kim', from: '192.0.2.7', comment: 'tonight' })
  t.like(cluster.state.audit(undefined, 1)[0], { action: 'config.apply', actor, revision: 2 })
  t.deepEqual(cluster.state.schedules, [])
  t.is(cluster.run({ ...apply, expectRevision: 2 }).code, 'not-found', 'a second leader comes too late')
})

test('a refused scheduled change is kept with its reason until it is cancelled', (t) => {
  const cluster = new Cluster()
  cluster.put('s1')
  t.is(
    cluster.run({ kind: 'schedule-refuse', scheduleId: 's1', reason: 'pools/web was changed', actor: system }).code,
    'ok',
  )
  t.is(cluster.state.schedule('s1')!.refusal, 'pools/web was changed')
  t.is(cluster.run({ kind: 'schedule-refuse', scheduleId: 's1', reason: 'again' }).code, 'not-found')
  t.is(
    cluster.run({ kind: 'schedule-apply', scheduleId: 's1', expectRevision: 1, document: web(8080) }).code,
    'not-found',
  )
  t.is(cluster.run({ kind: 'schedule-cancel', scheduleId: 's1' }).code, 'ok')
  t.deepEqual(cluster.state.schedules, [])
  t.is(cluster.run({ kind: 'schedule-cancel', scheduleId: 's1' }).code, 'not-found')
  t.deepEqual(
    cluster.state.audit(undefined, 3).map(({ action }) => action),
    ['schedule.cancel', 'schedule.refuse', 'schedule.put'],
  )
})

test('scheduling is refused for a stale revision, no change, a malformed document, a duplicate id or too many schedules', (t) => {
  const cluster = new Cluster()
  t.is(cluster.put('s1', 8080, 9).code, 'revision-conflict')
  t.like(cluster.put('s1', 80), { code: 'invalid', detail: 'it would change nothing' })
  t.is(cluster.put('s1', -1).code, 'invalid')
  for (let at = 0; at < stateLimits.schedules; at++) t.is(cluster.put(`s${at}`, 1000 + at).code, 'ok')
  t.regex(cluster.put('s1').detail, /already/)
  t.regex(cluster.put('more').detail, /there are 100 scheduled changes already/)
  t.is(cluster.state.schedules.length, stateLimits.schedules)
  t.is(
    cluster.state.apply({
      index: cluster.state.appliedIndex + 1,
      term: 1,
      type: 'command',
      data: encode({
        id: 'x',
        actor,
        atEpochMs: 1,
        level: 2,
        kind: 'schedule-put',
        scheduleId: 's',
        dueEpochMs: 9e15,
        expectRevision: 1,
        document: web(1),
        comment: '',
      }),
    })!.code,
    'invalid',
    'no calendar has this instant',
  )
})

test('schedules are in snapshots and in the hash', (t) => {
  const cluster = new Cluster()
  const before = cluster.state.hash()
  cluster.put('s1')
  cluster.put('s2', 8081)
  cluster.run({ kind: 'schedule-refuse', scheduleId: 's2', reason: 'why' })
  const restored = ClusterState.restore([...cluster.state.snapshot()])
  t.deepEqual(restored.schedules, cluster.state.schedules)
  t.is(restored.hash(), cluster.state.hash())
  t.not(restored.hash(), before)
})
