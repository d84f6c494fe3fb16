/** Service without a majority, on real hosts: a pair's clean stops, and the override after a power cut. Needs root. */
import { randomBytes } from 'node:crypto'
import test, { type ExecutionContext } from 'ava'
import type { AuditView, ClusterOverview } from '../../node/api/contract/types.ts'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { overlapOfClaims } from '../drills/measure/overlap.ts'
import { Prober } from '../drills/measure/prober.ts'
import { serviceEnvironment, type LabNode } from '../lab/cluster.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'
import { ports, type LabKind } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'

demand('real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))
const patience = { timeoutMs: 60_000, everyMs: 100 }

async function started(t: ExecutionContext, kind: LabKind): Promise<Lab> {
  t.timeout(300_000)
  const name = `t${randomBytes(4).toString('hex')}`
  const lab = await createLab({ name, kind })
  t.teardown(() => openLab({ name }).destroy())
  await lab.startCluster()
  return lab
}

function until(node: LabNode, what: string, isMet: (status: ClusterOverview) => boolean): Promise<ClusterOverview> {
  const look = async (): Promise<ClusterOverview | string> => {
    const status = await node.get<ClusterOverview>('/status')
    return isMet(status) ? status : node.logTail()
  }
  return waitFor(`${node.name}: ${what}`, look, patience)
}

const holds = ({ vips, self }: ClusterOverview): boolean =>
  vips.length > 0 && vips.every(({ holder }) => holder === self)
const holdsNone = ({ vips, self }: ClusterOverview): boolean => vips.every(({ holder }) => holder !== self)
const isWaiting = ({ leader, revision, nodes }: ClusterOverview): boolean =>
  leader === '' && revision > 0 && nodes.some(({ self, report }) => self && report?.revisionInForce === revision)

async function quorum(node: LabNode, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await node.host.exec(node.command('quorum', ...args, '--dir', node.directory))
  return `${code} ${stdout}${stderr}`
}

const serveAlone = (node: LabNode) =>
  node.api('POST', '/quorum/serve-alone', { poweredOff: true }, { timeoutMs: 20_000 })

/** Checks that clients are served, and that no two nodes claim a VIP during `run`. */
async function withOneHolder(t: ExecutionContext, lab: Lab, run: () => Promise<unknown>): Promise<void> {
  const prober = new Prober(lab)
  t.teardown(() => prober.abandon())
  await prober.steady()
  await run()
  const { arp, neighbour } = await prober.stop()
  t.deepEqual([overlapOfClaims(arp).dualMs, overlapOfClaims(neighbour).dualMs], [0, 0])
}

rootTest('a pair serves through a clean stop of either node, and by the override after a power cut', async (t) => {
  const lab = await started(t, 'unwitnessed')
  const stop = async (which: 'standby' | 'holder'): Promise<readonly [LabNode, LabNode]> => {
    const { holder } = await lab.waitHealthy(60_000)
    const stopped = lab.nodes().find(({ name }) => (name === holder) === (which === 'holder'))!
    const other = lab.nodes().find((node) => node !== stopped)!
    await stopped.stop()
    const alone = await until(other, 'serves alone', (now) => now.dynamicQuorum?.state === 'alone' && holds(now))
    t.true(alone.anchorsOnStop)
    return [stopped, other]
  }
  const [standby] = await stop('standby')
  await withOneHolder(t, lab, async () => {
    await standby.start()
    await lab.waitHealthy(60_000)
  })
  const [stopped, anchor] = await stop('holder')
  const { revision } = await anchor.get<ClusterOverview>('/status')

  anchor.kill9Tree()
  await waitFor('it has ended', async () => anchor.heartPid() === undefined || 'running', patience)
  await anchor.start()
  t.is((await until(anchor, 'waits for a quorum', isWaiting)).revision, revision)
  const waiting = await quorum(anchor)
  t.regex(waiting, /has no quorum[^]*haechi quorum serve-alone/)
  t.notRegex(waiting, /keeps serving/)
  t.regex(await quorum(anchor, 'serve-alone'), /^2 [^]*two nodes hold the VIPs/)
  t.regex(await quorum(anchor, 'serve-alone', '--yes'), /^0 .*SERVES ALONE/)
  await until(anchor, 'holds the VIPs', holds)
  t.regex(String((await anchor.api('GET', '/metrics')).body), /^haechi_serve_alone 1$/m)
  t.is((await anchor.api('POST', '/nodes/tokens', { role: 'node' }, { timeoutMs: 20_000 })).status, 503)
  t.regex(await quorum(anchor, 'serve-alone', '--end'), /^0 /)
  await until(anchor, 'releases the VIPs', holdsNone)

  t.like(await serveAlone(anchor), { status: 200, body: { serveAlone: { state: 'serving' } } })
  // The override and its audit entries outlive the data plane.
  const child = anchor.childPid()
  anchor.signalChild('SIGKILL')
  await until(anchor, 'serves again', (now) => anchor.childPid() !== child && holds(now))
  await withOneHolder(t, lab, async () => {
    await stopped.start()
    await until(anchor, 'the override ends', (now) => now.quorum && now.serveAlone?.state === 'ended')
    await lab.waitHealthy(60_000)
  })
  const audited = async (): Promise<string[] | string> => {
    const entries = (await stopped.get<AuditView[]>('/audit')).filter(({ action }) => action.includes('serve-alone'))
    return entries.length < 4 ? JSON.stringify(entries) : entries.map(({ action }) => action).toSorted()
  }
  const [start, end] = ['cluster.serve-alone', 'cluster.serve-alone-end']
  t.deepEqual(await waitFor('the audit entries', audited, patience), [start, start, end, end])
})

rootTest(
  'the override leaves one holder when voters return, and when they form a quorum out of its reach',
  async (t) => {
    const lab = await started(t, 'pair')
    const [node1, node2] = lab.cluster.serving() as [LabNode, LabNode]
    const witness = lab.nodes().find((node) => node.witness)!
    t.like(await serveAlone(node1), { status: 409, body: { code: 'serve-alone-refused' } })
    for (const node of [node2, witness]) node.kill9Tree()
    await until(node1, 'has no quorum', isWaiting)
    t.like(await serveAlone(node1), { status: 200 })
    await withOneHolder(t, lab, async () => {
      await Promise.all([node2, witness].map((node) => node.start()))
      await until(node1, 'the override ends', (now) => now.quorum && now.serveAlone?.state === 'ended')
      await lab.waitHealthy(60_000)
    })

    for (const node of [node2, witness]) node.kill9Tree()
    await until(node1, 'has no quorum', isWaiting)
    t.like(await serveAlone(node1), { status: 200 })
    const port = ports.consensus
    const drops = `udp dport ${port} drop; tcp dport ${port} drop; tcp sport ${port} drop;`
    const input = `table inet cut {\n chain in { type filter hook input priority 0; ${drops} }\n}\n`
    t.like(await node1.host.exec(['nft', '-f', '-'], { env: serviceEnvironment(), input }), { code: 0 })
    await withOneHolder(t, lab, async () => {
      await Promise.all([node2, witness].map((node) => node.start()))
      const isTaken = ({ leader, vips }: ClusterOverview): boolean =>
        leader === node2.name && vips.length > 0 && vips.every(({ error }) => error !== '')
      t.true(holdsNone(await until(node2, 'finds the VIPs taken', isTaken)))
      await node1.api('DELETE', '/quorum/serve-alone')
      await until(node2, 'holds the VIPs', holds)
    })
    const reason = 'another machine responds on a VIP'
    t.like(await serveAlone(node1), { status: 409, body: { detail: `Nothing was changed: ${reason}.` } })

    // The operator is wrong: the holder is only paused, and takes its VIPs back without probing.
    node2.freezeTree()
    await waitFor('the override', async () => (await serveAlone(node1)).status === 200, patience)
    node2.thaw()
    const ended = await until(node1, 'yields', (now) => now.serveAlone?.state === 'ended' && holdsNone(now))
    t.is(ended.serveAlone?.reason, reason)
  },
)
