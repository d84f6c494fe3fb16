/** The example of active-active on the lab that it is made for. Needs root. */
import { randomBytes } from 'node:crypto'
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { startRouter } from '../lab/bgp.ts'
import { createLab, openLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const rootTest = skipIf(test, await whyNoHosts('nft', 'ss', 'bird', 'setpriv'))

rootTest('active-active.yaml: three nodes hold the VIP, the router spreads over them, and one drains', async (t) => {
  t.timeout(180_000)
  const name = `t${randomBytes(4).toString('hex')}`
  t.teardown(() => openLab({ name }).destroy())
  const document = parse(
    readFileSync(join(import.meta.dirname, '../../docs/examples', 'active-active.yaml'), 'utf8'),
  ) as { bgp: { nodes: { drain?: boolean }[] } }
  const lab = await createLab({ name, kind: 'routed' })
  startRouter(lab)
  await lab.startCluster({ document })
  const ways = async (): Promise<number> =>
    (await lab.host('router').exec(['ip', 'route', 'show', lab.plan.vip])).stdout.match(/via/g)?.length ?? 0
  await waitFor('three ways', async () => (await ways()) === 3, { timeoutMs: 10_000 })
  for (const host of ['outside', 'client']) {
    const answer = await lab
      .host(host)
      .exec(['curl', '-s', '-m', '5', '-w', '%{http_code}', `http://${lab.plan.vip}:8080/`])
    t.regex(answer.stdout, /^backend\d\n200$/, host)
  }
  const { document: stored } = await lab.node('node2').get<{ document: unknown }>('/config')
  t.regex(JSON.stringify(stored), /"password":"sealed:/)
  t.notRegex(JSON.stringify(stored), /"password":"example"/)
  document.bgp.nodes[0]!.drain = true
  await lab.cluster.apply(document, lab.node('node2'))
  await waitFor('two ways', async () => (await ways()) === 2, { timeoutMs: 10_000 })
  // What node2 has heard of each other node may be a second old, so the two reports can be from different moments.
  const overview = await waitFor(
    'the overview',
    async () => {
      const seen = await lab.node('node2').get<ClusterOverview>('/status')
      const isDraining = seen.nodes.find(({ id }) => id === 'node1')?.report?.bgp?.draining === true
      return isDraining && seen.vips[0]?.holders?.join() === 'node2,node3'
        ? seen
        : `${isDraining ? '' : 'node1 does not drain; '}${seen.vips[0]?.holders?.join()}`
    },
    { timeoutMs: 10_000 },
  )
  t.deepEqual(overview.vips[0]!.holders, ['node2', 'node3'])
})
