/** Live drills inject real faults into a serving cluster, which recovers and reports the result. */
import test from 'ava'
import type { DrillKind, DrillReport, DrillStarted, DrillsView } from '../../node/api/contract/types.ts'
import { verifyReport } from '../../node/operations/drills/signature.ts'
import { DevCluster, freeBasePort, until } from './dev-cluster.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

test.serial('every drill except the long one hits the holder, and is measured by the other node', async (t) => {
  t.timeout(300_000)
  const cluster = new DevCluster({ vip: '127.0.0.95:18085', basePort: await freeBasePort() })
  const view = async (node = 'node1'): Promise<DrillsView> =>
    (await cluster.api<DrillsView>(node, 'GET', '/drills')).body
  try {
    await cluster.ready()
    for (const drill of ['hand-over', 'data-plane-kill', 'service-kill'] satisfies DrillKind[]) {
      await until(
        `${drill} can begin`,
        async () => {
          for (const node of ['node1', 'node2']) {
            const { obstacles } = (await view(node)).drills.find((one) => one.drill === drill)!
            if (obstacles.length > 0) throw new Error(obstacles.join(' '))
          }
          return true
        },
        30_000,
      )
      const pids = { node1: cluster.childPid('node1'), node2: cluster.childPid('node2') }
      // Two at once, through both nodes: one of them is refused.
      const asked = await Promise.all(
        (['node1', 'node2'] as const).map((node) => cluster.api<DrillStarted>(node, 'POST', '/drills', { drill })),
      )
      t.deepEqual(asked.map(({ status }) => status).toSorted(), [202, 409])
      const { id } = asked.find(({ status }) => status === 202)!.body
      // Each node applies the report on its own, and both are asked below.
      const reportOn = (node: string) =>
        until<DrillReport>(
          `the report of ${drill} on ${node}`,
          async () => (await view(node)).reports.find((one) => one.id === id),
          100_000,
        )
      const report = await reportOn('node1')
      t.deepEqual(await reportOn('node2'), report)
      t.is(report.problem, '', drill)
      t.is(report.dualHolderMs, null, 'nothing can be seen of that on loopback')
      t.true(report.blackoutMs !== null && report.blackoutMs < 5000, `${drill}: ${report.blackoutMs} ms`)
      t.is(typeof report.clientResetMs, drill === 'hand-over' ? 'undefined' : 'number', drill)
      const struck = report.holder as 'node1' | 'node2'
      t.not(report.observer, struck)
      if (drill === 'hand-over') t.is(cluster.childPid(struck), pids[struck], 'nobody was killed')
      else t.not(cluster.childPid(struck), pids[struck], 'the data plane is another process')
      const signed = await cluster.api<object>(report.observer, 'GET', `/drills/${id}`)
      t.like(verifyReport(JSON.stringify(signed.body)), { ok: true }, JSON.stringify(signed.body))
    }
  } finally {
    await cluster.destroy()
  }
})
