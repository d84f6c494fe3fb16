/**
 * A rolling update of a real cluster on loopback: two nodes and a witness, as processes with real certificates. Only
 * the machine under each agent is simulated: a reboot restarts the node's process.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import test, { type ExecutionContext } from 'ava'
import { untilWith } from '../../../testing/until.ts'
import { releaseOf, TestAgent } from '../../../appliance-image/agent/testing/agent.ts'
import { joinCluster } from '../../../consensus/identity/identity.ts'
import type { ClusterOverview, ConfigView, JoinToken, UpdateBundle, UpdatesView } from '../../api/contract/types.ts'
import { type ApiAnswer, request } from '../../cli/core/client.ts'
import { initNode } from '../../cli/commands/cluster/init.ts'
import { validateDocument } from '../../config/validate.ts'
import { commandLevel } from '../../state/level.ts'
import { askAgent } from './agent.ts'
import { WitnessUpdates } from './witness.ts'
import { freePort } from '../../../testing/ports.ts'
import { demand } from '../../../testing/demands.ts'

demand('real-timing')

const main = fileURLToPath(new URL('../../cli/main.ts', import.meta.url))

/** Log lines of the witness's polling, which would fill the log excerpt of a failure. */
const witnessPoll = /^.*path=\/api\/v1\/updates\/witness status=200.*\n/gm

/**
 * These tests are about planned hand-overs. With the default timing, a process that a busy machine does not schedule
 * for 200 ms counts as failed, and its groups rightly move to the other node.
 */
const timing = 'wan'

const until = untilWith({ timeoutMs: 200_000, everyMs: 100, retriesErrors: true, acceptsEmpty: true })

class Machine {
  readonly id: string
  readonly role: 'node' | 'witness'
  readonly directory: string
  readonly agent = new TestAgent('1.5.0')
  log = ''
  #process: ChildProcess | undefined

  constructor(root: string, id: string, role: 'node' | 'witness') {
    this.id = id
    this.role = role
    this.directory = join(root, id)
    // What systemd does: the node is stopped, the machine starts its next slot, the node is started.
    this.agent.restarts = () =>
      void this.stop()
        .then(() => this.agent.boot())
        .then(() => this.start())
  }

  start(): void {
    const child = spawn(
      process.execPath,
      [
        main,
        this.role === 'node' ? 'start' : 'witness',
        '--dir',
        this.directory,
        ...(this.role === 'node' ? ['--workers', '1'] : []),
        '--stop-on-stdin-end',
      ],
      {
        stdio: ['pipe', 'ignore', 'pipe'],
        env: { ...process.env, HAECHI_LOG: 'plain', HAECHI_AGENT: this.agent.socket },
      },
    )
    child.stderr.on('data', (data: Buffer) => (this.log += data.toString()))
    this.#process = child
  }

  async stop(): Promise<void> {
    const child = this.#process
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
    const ended = new Promise((resolve) => child.once('exit', resolve))
    child.kill('SIGTERM')
    await ended
  }

  call(method: string, path: string, options: object = {}): Promise<ApiAnswer> {
    return request({ socketPath: join(this.directory, 'api.sock') }, { method, path: `/api/v1${path}`, ...options })
  }
}

interface Cluster {
  readonly machines: readonly [Machine, Machine, Machine]
  logs(): string
}

/** Two nodes, of which the first one leads, and a witness. */
async function begin(t: ExecutionContext): Promise<Cluster> {
  t.timeout(600_000)
  const root = mkdtempSync(join(tmpdir(), 'haechi-rolling-'))
  const machines = [
    new Machine(root, 'n1', 'node'),
    new Machine(root, 'n2', 'node'),
    new Machine(root, 'w', 'witness'),
  ] as const
  const [n1, n2, w] = machines
  t.teardown(async () => {
    for (const machine of machines) {
      machine.agent.restarts = undefined
      await machine.stop()
      await machine.agent.remove()
    }
    rmSync(root, { recursive: true, force: true })
  })
  for (const { agent } of machines) await agent.start()
  const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`
  const checked = validateDocument({ haechi: 1, failover: { timing } })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const { document } = checked
  await initNode({ directory: n1.directory, id: 'n1', address: await address(), apiAddress: await address(), document })
  n1.start()
  const logs = (): string =>
    machines.map(({ id, log }) => `\n${id}: ${log.replaceAll(witnessPoll, '').slice(-1500)}`).join('')
  await until(
    'the first node leads',
    async () => (((await n1.call('GET', '/status')).body as ClusterOverview).quorum ? true : undefined),
    logs,
  )
  for (const machine of [n2, w]) {
    const { token } = (
      await until(
        'a token',
        async () => {
          const answer = await n1.call('POST', '/nodes/tokens', { body: { role: machine.role } })
          return answer.status < 300 ? answer : undefined
        },
        logs,
      )
    ).body as JoinToken
    await joinCluster({
      directory: machine.directory,
      id: machine.id,
      role: machine.role,
      address: await address(),
      apiAddress: machine.role === 'node' ? await address() : '',
      token,
      commandLevel,
    })
    machine.start()
    await until(
      `${machine.id} is a member`,
      async () =>
        ((await n1.call('GET', '/status')).body as ClusterOverview).nodes.some(
          ({ id, reachable, voter }) => id === machine.id && reachable && voter,
        )
          ? true
          : undefined,
      logs,
    )
  }
  const over = new AbortController()
  const witness = new WitnessUpdates({ directory: w.directory, agent: w.agent.socket, log: () => undefined })
  const watching = (async () => {
    while (!over.signal.aborted) {
      await witness.tick().catch(() => undefined)
      await sleep(300)
    }
  })()
  t.teardown(async () => {
    over.abort()
    await watching
  })

  return { machines, logs }
}

/** From the upload to the end of the last machine's turn. */
async function update(t: ExecutionContext, { machines, logs }: Cluster): Promise<void> {
  const [n1] = machines
  const release = releaseOf('1.6.0')
  const uploaded = await n1.call('PUT', '/updates/bundle', {
    stream: { from: Readable.from([release]), bytes: release.length },
  })
  t.is(uploaded.status, 200, JSON.stringify(uploaded.body))
  const { sha256 } = uploaded.body as UpdateBundle
  await runJob(t, { machines, logs }, '/updates', { sha256 }, '1.6.0')
}

/** Starts an update or a rollback, and waits until all machines run `version`. */
async function runJob(
  t: ExecutionContext,
  cluster: Cluster,
  path: string,
  body: object,
  version: string,
): Promise<void> {
  const { machines, logs } = cluster
  const [n1, n2] = machines
  let last: unknown
  const begun = await until(
    'the update begins',
    async () => {
      const view = (await n1.call('GET', '/updates')).body as UpdatesView
      if (view.machines.some(({ appliance }) => appliance === null)) return void (last = view.machines)
      const answer = await n1.call('POST', path, { body })
      last = answer.body
      return answer.status === 200 ? (answer.body as UpdatesView) : undefined
    },
    () => JSON.stringify(last) + logs(),
  )
  t.is(begun.job?.machines.length, 3)

  const job = await until(
    'the update ends',
    async () => {
      const view = (await Promise.any([n1.call('GET', '/updates'), n2.call('GET', '/updates')])).body as UpdatesView
      last = view.job
      return view.job?.id === begun.job!.id && view.job.state !== 'running' ? view.job : undefined
    },
    () => JSON.stringify(last) + logs(),
  )
  t.is(job.state, 'done', JSON.stringify(job))
  t.deepEqual(
    machines.map(({ agent }) => agent.version),
    [version, version, version],
  )
}

test.serial(
  'a release goes from one node to all machines of a real cluster, a rollback returns them, and their menus are audited',
  async (t) => {
    const cluster = await begin(t)
    await update(t, cluster)
    const { machines } = cluster
    t.is(machines.filter(({ agent }) => agent.bootId === 'boot-2').length, 3, 'each has restarted once')
    const body = { fingerprint: 'ab'.repeat(32) }
    for (const { agent } of machines) await askAgent('PUT', '/updates/key', { body }, agent.consoleSocket)
    await runJob(t, cluster, '/updates/rollback', {}, '1.5.0')
    const audit = JSON.stringify((await machines[0].call('GET', '/audit?limit=200')).body)
    for (const { id } of machines) t.regex(audit, new RegExp(`"${id}: fingerprint=`))
  },
)

test.serial("bug: each node's turn moves only its own VIP groups, which return afterwards", async (t) => {
  const cluster = await begin(t)
  const [n1] = cluster.machines
  const homes = { left: 'n1', right: 'n2' }
  const { document, revision } = (await n1.call('GET', '/config')).body as ConfigView
  // Only one process on a machine can hold an address, so each run has its own.
  const network = `127.19.${randomInt(256)}`
  const groups = Object.entries(homes).map(([name, preferredNode]) => ({ name, preferredNode, preemptDelay: '1s' }))
  const answer = await n1.call('PUT', '/config', {
    headers: { 'if-match': `"${revision}"` },
    body: {
      ...document,
      vips: groups.map(({ name }, index) => ({ name, address: `${network}.${index + 1}`, group: name })),
      failover: { timing, groups },
    },
  })
  t.is(answer.status, 200, JSON.stringify(answer.body))
  const atHome = (): Promise<true> =>
    until(
      'each group is with its node',
      async () => {
        const { vips } = (await n1.call('GET', '/status')).body as ClusterOverview
        return vips.every(({ name, holder }) => holder === homes[name as keyof typeof homes]) ? true : undefined
      },
      cluster.logs,
    )
  await atHome()
  // While the cluster started, the groups may have moved for other reasons.
  const updateOffset = n1.log.length
  await update(t, cluster)
  const [before] = n1.log.slice(updateOffset).split('update to 1.6.0: leaving')
  t.notRegex(before!, /group left goes/, 'n2 has its turn before, and that is of no concern to what n1 holds')
  await atHome()
})
