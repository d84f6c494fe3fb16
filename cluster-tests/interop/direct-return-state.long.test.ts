/**
 * The control side of direct server return in a lab: flows across restarts, source hashing, and what is reported. Needs
 * root.
 */
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { allMembers, directDocument, DirectLab, directPort, whyNoDirectLab } from './direct/direct-lab.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const name = `dsrs${process.pid}`
const unavailable = await whyNoDirectLab()
const labTest = skipIf(test.serial, unavailable)
const patience = { timeoutMs: 60_000, everyMs: 100 }
let direct: DirectLab

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  direct = await DirectLab.create(name, 1)
  await direct.lab.cluster.start({ document: directDocument(direct.lab, { members: ['backend1'] }) })
  await direct.waitForOutcomes(['backend1'])
})

test.after.always(async () => {
  if (unavailable === '') await openLab({ name }).destroy()
})

labTest('the overview, the metrics and haechi status count the flows of each member', async (t) => {
  t.timeout(180_000)
  const { lab, agent } = direct
  const opened = await agent.call('open', { group: 'idle', host: lab.plan.vip, port: directPort, count: 100 })
  t.deepEqual(opened, { backend1: 100 })
  await direct.apply(directDocument(lab))
  await direct.waitForOutcomes(allMembers)
  const holder = await direct.holder()
  const overview = await waitFor(
    'the count of the open flows',
    async () => {
      const status = await holder.get<ClusterOverview>('/status')
      const flows = status.listeners[0]!.direct!.members.map((member) => member.flows).join()
      return flows === '100,0,0' ? status : flows
    },
    { ...patience, timeoutMs: 20_000 },
  )
  const { connections, direct: view } = overview.listeners[0]!
  t.is(connections, 100)
  t.is(overview.pools[0]!.members[0]!.active, 100)
  t.like(view!.nodes[0], { attach: 'tc', interface: 'eth0' })
  t.true(view!.members.every(({ packetsTotal, bytesTotal }) => packetsTotal > 0 && bytesTotal > packetsTotal))
  const metrics = String((await holder.api('GET', '/metrics')).body)
  t.regex(metrics, /^haechi_direct_member_flows\{listener="tcp-four",member="backend1"\} 100$/m)
  t.regex(metrics, /^haechi_direct_dropped_packets_total\{listener="tcp-four",reason="denied"\} 0$/m)
  const { stdout } = await holder.host.exec(holder.command('status', '--dir', holder.directory))
  t.regex(stdout, /^tcp-four +backend1 +100 .* ok$/m)
})

labTest('idle flows keep their member when the children of both nodes restart in turn', async (t) => {
  t.timeout(180_000)
  const { lab, agent } = direct
  for (const node of lab.cluster.serving()) {
    const before = node.childPid()
    const killedEpochMs = Date.now()
    node.kill9Child()
    await waitFor('a new child', () => (node.childPid() ?? before) !== before || undefined, patience)
    await waitFor(
      'the new child has applied the configuration',
      async () => {
        const { report } = (await node.get<ClusterOverview>('/status')).nodes.find(({ id }) => id === node.name)!
        return (report && report.startedEpochMs > killedEpochMs && report.revisionInForce > 0) || undefined
      },
      patience,
    )
  }
  await direct.waitForOutcomes(allMembers)
  t.deepEqual(await agent.call('check', { group: 'idle' }), { backend1: 100 })
})

labTest('with balance: hash, all connections of a client reach one member', async (t) => {
  t.timeout(180_000)
  const { lab, agent } = direct
  const document = directDocument(lab)
  for (const pool of document.pools) pool['balance'] = 'hash'
  await direct.apply(document)
  const [member] = await waitFor(
    'one outcome',
    async () => {
      const outcomes = Object.keys(await agent.call('sample', { host: lab.plan.vip, port: directPort, count: 40 }))
      return outcomes.length === 1 && outcomes[0] !== 'timeout' ? outcomes : undefined
    },
    patience,
  )
  t.regex(member!, /^backend\d$/)
})
