/**
 * Two nodes without a witness that prefer availability, on real hosts: one dies, heartbeats end on all networks, one
 * loses its cables. There is one holder, never two, also when they meet again over both networks. Figures are for
 * `npm run drill -- pair`. Needs root.
 */
import { randomBytes } from 'node:crypto'
import test from 'ava'
import { pairDrill } from '../drills/pair.ts'
import type { AuditView, ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { createLab, openLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))

rootTest('the survivor of a pair serves alone, and there are never two holders', async (t) => {
  t.timeout(300_000)
  const name = `t${randomBytes(4).toString('hex')}`
  const lab = await createLab({ name, kind: 'unwitnessed' })
  t.teardown(() => openLab({ name }).destroy())
  await lab.startCluster()
  const lines: string[] = []
  const { report } = await pairDrill({ lab, runs: 3, random: () => 0.5, log: (line) => lines.push(line) })
  const { runs } = report as { runs: readonly { fault: string; dual_holder_ms: number }[] }
  t.deepEqual(
    runs.map(({ fault, dual_holder_ms: dual }) => [fault, dual]),
    [
      ['power-off', 0],
      ['links', 0],
      ['cables', 0],
    ],
    lines.join('\n'),
  )

  // One node is lost permanently, and an operator confirms that on the other.
  const [left, lost] = lab.cluster.serving()
  await lost!.host.linkDown()
  lost!.kill9Tree()
  const status = () => left!.get<ClusterOverview>('/status')
  await waitFor('it stands alone', async () => (await status()).pair?.state === 'alone' || 'not yet', {
    timeoutMs: 15_000,
  })
  const { revision, document } = await left!.get<ConfigView>('/config')
  const removedMs = performance.now()
  t.is((await left!.api('DELETE', `/nodes/${lost!.name}`)).status, 204)
  const put = async () =>
    (
      await left!.api(
        'PUT',
        '/config?comment=alone',
        { ...document, failover: { timing: 'balanced' } },
        { headers: { 'if-match': `"${revision}"` } },
      )
    ).status
  await waitFor(
    'a change is accepted again',
    async () => {
      const code = await put()
      return code === 200 || `status ${code}`
    },
    { timeoutMs: 30_000 },
  )
  await waitFor(
    'it has the VIPs',
    async () => (await status()).vips.every(({ holder }) => holder === left!.name) || 'not yet',
    { timeoutMs: 15_000 },
  )
  t.log(`${Math.round(performance.now() - removedMs)} ms after the other one was removed`)
  t.like(await status(), { leader: left!.name, nodes: { length: 1 } })
  const audit = await left!.get<readonly AuditView[]>('/audit')
  t.true(
    audit.some(
      ({ action, detail }) => action === 'node.remove' && detail.startsWith(`${lost!.name}, without a majority`),
    ),
    JSON.stringify(audit),
  )
})
