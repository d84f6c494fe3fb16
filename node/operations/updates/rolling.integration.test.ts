/**
 * A rolling update of three machines, with the real replicated state, agents and health gate. Leadership, reachability
 * and the machine under each agent are simulated.
 */
import test, { type ExecutionContext } from 'ava'
import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { coded } from '../../../messages/message.ts'
import { releaseOf, TestAgent } from '../../../appliance-image/agent/testing/agent.ts'
import type { ClusterOverview } from '../../api/contract/types.ts'
import { encodeCommand } from '../../state/encoding/command.ts'
import { ClusterState } from '../../state/machine/state.ts'
import type { Command, Outcome } from '../../state/types.ts'
import { commandLevel } from '../../state/level.ts'
import { rollbackFields } from '../../state/update-job.ts'
import { askAgent } from './agent.ts'
import { UpdatingMachine } from './machine.ts'
import { interruptionBy, obstacleTo } from './order.ts'

const roles = { n1: 'node', n2: 'node', w: 'witness' } as const
type Id = keyof typeof roles
const ids = Object.keys(roles) as Id[]
const actor = { name: 'olga', from: '', node: 'n1' }

class Cluster {
  state = ClusterState.empty()
  leader: Id = 'n1'
  /** Why no node takes over from the leader, or empty. */
  alone = ''
  /** What n1 reports of its drain. */
  draining = ''
  /** The simulated time offset, in milliseconds. */
  laterMs = 0
  readonly agents = {} as Record<Id, TestAgent>
  readonly #machines = new Map<Id, UpdatingMachine>()
  readonly away = new Set<Id>()
  /** What happened, in order. */
  readonly story: string[] = []
  #index = 0

  static async begin(t: ExecutionContext, version?: string): Promise<Cluster> {
    const cluster = new Cluster()
    const members = ids.map((id) => ({ id, role: roles[id], address: `${id}:1`, apiAddress: '' }))
    cluster.state.apply({
      index: ++cluster.#index,
      term: 1,
      type: 'membership',
      data: new TextEncoder().encode(JSON.stringify({ voters: members, learners: [] })),
    })
    cluster.run(
      { kind: 'raise-level', to: commandLevel, support: ids.map((id) => ({ id, commandLevel, version: '' })) },
      1,
    )
    for (const id of ids) {
      const agent = new TestAgent(version ?? '1.1.0')
      t.teardown(() => agent.remove())
      await agent.start()
      cluster.agents[id] = agent
      agent.restarts = () => cluster.#restart(id)
      cluster.startNode(id)
    }
    return cluster
  }

  run(body: object, level = commandLevel): Outcome {
    const command = { id: `c${++this.#index}`, actor, atEpochMs: this.#index, level, ...body } as Command
    return this.state.apply({ index: this.#index, term: 1, type: 'command', data: encodeCommand(command) })!
  }

  /** Starts a node with no state from its previous run. */
  startNode(id: Id): void {
    this.#machines.set(
      id,
      new UpdatingMachine({
        id,
        agent: this.agents[id].socket,
        log: () => undefined,
        job: () => this.state.update,
        obstacle: (job) => obstacleTo(id, job, this.overview()) ?? '',
        holds: () => this.leader === id,
        draining: () => (id === 'n1' ? this.draining : ''),
        handOver: async () => {
          if (this.alone !== '') return this.alone
          this.leader = id === 'n1' ? 'n2' : 'n1'
          this.story.push(`${id} hands over`)
          return ''
        },
        fetch: async ({ bytes }) =>
          void (await askAgent(
            'PUT',
            '/updates/bundle',
            { stream: await this.#bundle(), bytes },
            this.agents[id].socket,
          )),
        report: async ({ id: updateId }, step, percent, text) => {
          const { code } = this.run({
            kind: 'update-step',
            updateId,
            machine: id,
            step,
            percent,
            ...coded('text', text),
          })
          if (code === 'ok' && !this.story.includes(`${id} ${step}`)) this.story.push(`${id} ${step}`)
          return code === 'ok'
        },
        now: () => performance.now() + this.laterMs,
      }),
    )
  }

  content = releaseOf('1.2.0')
  async #bundle(): Promise<Readable> {
    return Readable.from([this.content])
  }

  /** Simulates a reboot: the machine is unreachable for a while, then its node restarts. */
  #restart(id: Id): void {
    this.away.add(id)
    this.#machines.delete(id)
    void this.agents[id].boot().then(() => {
      this.away.delete(id)
      this.startNode(id)
    })
  }

  overview(): ClusterOverview {
    const nodes = ids.map((id) => ({
      id,
      role: roles[id],
      voter: true,
      reachable: !this.away.has(id),
      report: roles[id] === 'witness' ? null : { degraded: '', revisionInForce: 0 },
    }))
    return {
      nodes,
      leader: this.leader,
      quorum: this.away.size < 2,
      revision: 0,
      vips: [{ holder: this.leader }],
    } as unknown as ClusterOverview
  }

  update(allowInterruption = false): Outcome {
    const sha256 = createHash('sha256').update(this.content).digest('hex')
    return this.run({
      kind: 'update-start',
      updateId: 'u1',
      version: /^release (\S+)/.exec(this.content.toString('latin1', 0, 50))![1],
      sha256,
      bytes: this.content.length,
      allowDowngrade: false,
      allowInterruption,
      machines: ids.map((id) => ({ id, role: roles[id], version: '1.1.0' })),
    })
  }

  rollBack(version: string): void {
    for (const id of ids) this.agents[id].slots.B = version
    const machines = ids.map((id) => ({ id, role: roles[id], version: this.agents[id].version }))
    this.run({ kind: 'update-start', updateId: 'u1', version, ...rollbackFields, allowInterruption: false, machines })
  }

  async tick(id: Id): Promise<void> {
    await this.#machines.get(id)?.tick()
  }

  /** Ticks the machines in turn until the update ends. `each` can inject faults in between. */
  async roll(t: ExecutionContext, each: () => void = () => undefined): Promise<void> {
    for (let round = 0; this.state.update?.state === 'running'; round++) {
      if (round > 3000) throw new Error(`it does not end: ${JSON.stringify(this.state.update.machines)}`)
      for (const id of ids) await this.#machines.get(id)?.tick()
      t.true(this.away.size <= 1, 'never two machines at once')
      each()
      await new Promise((resolve) => setTimeout(resolve, 1))
    }
  }
}

const turns = (story: readonly string[]): string[] =>
  story.filter((line) => / (leaving|hands over|done|rolled-back|failed)$/.test(line))

test('the witness is updated first, then the standby, and the holder last after a hand-over', async (t) => {
  const cluster = await Cluster.begin(t)
  t.is(cluster.update().code, 'ok')
  await cluster.roll(t)
  t.deepEqual(turns(cluster.story), [
    'w leaving',
    'w done',
    'n2 leaving',
    'n2 done',
    'n1 leaving',
    'n1 hands over',
    'n1 done',
  ])
  t.is(cluster.state.update?.state, 'done')
  t.deepEqual(
    ids.map((id) => cluster.agents[id].version),
    ['1.2.0', '1.2.0', '1.2.0'],
  )
})

test('the last holder installs only after its drain, and shows the progress', async (t) => {
  const cluster = await Cluster.begin(t)
  cluster.draining = 'draining connections: 3 left, for at most 30 s'
  cluster.update()
  let shown = 0
  await cluster.roll(t, () => {
    if (cluster.draining === '') return
    t.false(cluster.story.includes('n1 installing'))
    const { text } = cluster.state.update!.machines.find(({ id }) => id === 'n1')!
    if (text === cluster.draining && ++shown === 5) cluster.draining = ''
  })
  t.is(shown, 5)
  t.is(cluster.state.update?.state, 'done')
})

test("the leader's process restarts again and again in the middle, and the update goes on", async (t) => {
  const cluster = await Cluster.begin(t)
  cluster.update()
  let round = 0
  await cluster.roll(t, () => {
    if (++round % 3 === 0 && !cluster.away.has(cluster.leader)) cluster.startNode(cluster.leader)
  })
  t.is(cluster.state.update?.state, 'done')
  t.deepEqual(
    ids.map((id) => cluster.agents[id].version),
    ['1.2.0', '1.2.0', '1.2.0'],
  )
})

test('a machine that rolls back stops the update, and the others keep the old release', async (t) => {
  const cluster = await Cluster.begin(t)
  cluster.agents.n2.unfit = '1.2.0'
  cluster.update()
  await cluster.roll(t)
  t.like(cluster.state.update, {
    state: 'stopped',
    reason: 'n2 went back to its old release: it was not healthy after 1 min: the node does not answer',
  })
  t.deepEqual(
    ids.map((id) => cluster.agents[id].version),
    ['1.1.0', '1.1.0', '1.2.0'],
  )
  t.is(cluster.leader, 'n1', 'clients have noticed nothing')
})

test('a machine that refuses the release stops the update before any installation', async (t) => {
  const cluster = await Cluster.begin(t)
  cluster.content = releaseOf('1.0.9')
  cluster.update()
  await cluster.roll(t)
  t.regex(cluster.state.update!.reason, /1\.0\.9 is older than 1\.1\.0/)
  t.false(cluster.story.some((line) => line.endsWith('leaving')))
})

test('cancelling during an installation withdraws the release, and no machine restarts', async (t) => {
  const cluster = await Cluster.begin(t)
  cluster.update()
  await cluster.roll(t, () => {
    if (cluster.state.update?.machines.some(({ step }) => step === 'restarting'))
      cluster.run({ kind: 'update-cancel', updateId: 'u1' })
  })
  for (
    let round = 0;
    round < 100 && !cluster.state.update!.machines.some(({ step }) => step === 'failed' || step === 'done');
    round++
  ) {
    for (const id of ids) await cluster.tick(id)
  }
  t.is(cluster.state.update?.state, 'cancelled')
  t.deepEqual(
    ids.filter((id) => cluster.agents[id].ran.some((line) => line.includes('reboot'))),
    [],
  )
  t.true(cluster.agents.w.ran.includes('/usr/bin/rauc status mark-active booted'))
})

test('if no node takes over, the update fails, or continues after a delay if an interruption is allowed', async (t) => {
  for (const [allowInterruption, state] of [
    [false, 'stopped'],
    [true, 'done'],
  ] as const) {
    const cluster = await Cluster.begin(t)
    cluster.alone = 'no other node is ready to serve'
    cluster.update(allowInterruption)
    await cluster.roll(t, () => {
      if (cluster.state.update?.machines.find(({ id }) => id === 'n1')?.text !== '') cluster.laterMs += 30_000
    })
    t.is(cluster.state.update?.state, state)
    t.is(cluster.agents.n1.version, allowInterruption ? '1.2.0' : '1.1.0')
  }
})

test('one of two voters may restart if the other is a reachable node that becomes the anchor', (t) => {
  const against = (peer: object) => {
    const nodes = [{ id: 'n1' }, { id: 'n2', ...peer }].map((n) => ({
      role: 'node',
      voter: true,
      reachable: true,
      ...n,
    }))
    return interruptionBy('n1', { nodes, anchorsOnStop: true } as unknown as ClusterOverview)?.code
  }
  t.is(against({}), undefined)
  t.is(against({ reachable: false }), 'updates.majorityLost')
  t.is(against({ role: 'witness' }), 'updates.majorityLost')
})

test('without dynamic quorum, neither of two members can restart without the clients noticing', (t) => {
  const node = (id: string) => ({ id, role: 'node', voter: true, reachable: true })
  t.regex(
    interruptionBy('n1', { nodes: [node('n1'), node('n2')] } as unknown as ClusterOverview)!.text,
    /1 of 2 members is left, which is no majority/,
  )
  t.is(interruptionBy('n1', { nodes: [node('n1'), node('n2'), node('n3')] } as unknown as ClusterOverview), undefined)
})

test('bug: a power cut right after the installation does not install the release again over the last good one', async (t) => {
  const cluster = await Cluster.begin(t)
  const { n2 } = cluster.agents
  n2.activates = () => {
    n2.activates = undefined
    n2.restarts?.()
    return new Promise(() => undefined)
  }
  cluster.update()
  await cluster.roll(t)
  t.is(cluster.state.update?.state, 'done')
  t.deepEqual(n2.slots, { A: '1.1.0', B: '1.2.0' })
})

test('bug: a machine does not restart if the previous one failed during its installation', async (t) => {
  const cluster = await Cluster.begin(t)
  cluster.update()
  await cluster.roll(t, () => {
    const n1 = cluster.state.update!.machines.find(({ id }) => id === 'n1')!
    if (n1.step === 'restarting') cluster.away.add('n2')
    if (n1.text !== '') cluster.laterMs += 120_000
  })
  t.like(cluster.state.update, { state: 'stopped', reason: 'n1 could not take the release: n2 cannot be reached' })
  t.is(cluster.agents.n1.version, '1.1.0')
  t.true(
    cluster.agents.n1.ran.includes('/usr/bin/rauc status mark-active booted'),
    'nor does it begin with the next power cut',
  )
})

test('bug: uploading another release to a machine does not end the running update', async (t) => {
  const cluster = await Cluster.begin(t)
  cluster.update()
  const other = releaseOf('1.3.0')
  let isSent = false
  await cluster.roll(t, () => {
    if (isSent || cluster.state.update!.machines.find(({ id }) => id === 'n2')!.step !== 'ready') return
    isSent = true
    void askAgent(
      'PUT',
      '/updates/bundle',
      { stream: Readable.from([other]), bytes: other.length },
      cluster.agents.n2.socket,
    )
  })
  t.is(cluster.state.update?.state, 'done', cluster.state.update?.reason)
  t.is(cluster.agents.n2.version, '1.2.0')
})

test('a rollback restarts no machine if one refuses, and otherwise takes the turns of an update', async (t) => {
  const cluster = await Cluster.begin(t, '1.5.0')
  cluster.agents.n2.isSlotDamaged = true
  cluster.rollBack('1.4.0')
  await cluster.roll(t)
  t.regex(cluster.state.update!.reason, /^n2 .* in the other slot is damaged/)
  cluster.agents.n2.isSlotDamaged = false
  cluster.rollBack('1.4.0')
  await cluster.roll(t)
  t.is(
    turns(cluster.story).join(', '),
    'n2 failed, w leaving, w done, n2 leaving, n2 done, n1 leaving, n1 hands over, n1 done',
  )
  for (const id of ids) t.like(cluster.agents[id], { version: '1.4.0', bootId: 'boot-2' })
})
