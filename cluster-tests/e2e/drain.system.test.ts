/** Planned hand-overs and clean stops drain, in a lab cluster. Needs root. */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { openConnections, tcpDocument } from '../drills/open-connections.ts'
import { describe } from '../lab/cluster.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft'))
const timeoutMs = 60_000

/**
 * Waits until `holder` has both VIPs and `from` drains three connections of each; without `from`, until nobody drains.
 */
function reaches(lab: Lab, holder: string, from?: string): Promise<true> {
  return waitFor(
    `${holder} holds, ${from ?? 'nobody'} drains`,
    async () => {
      const { vips } = await lab.node(holder).get<ClusterOverview>('/status')
      const isSo = vips.every((vip) => {
        const draining = vip.draining?.map(({ node, connections }) => `${node} ${connections}`).join()
        return vip.holder === holder && draining === (from && `${from} 3`)
      })
      return isSo || describe(vips)
    },
    { timeoutMs },
  )
}

onLab('connections outlive the move of a group, and a clean stop waits for them', async (t) => {
  t.timeout(240_000)
  const lab = await createLab({ name: `d${randomBytes(4).toString('hex')}` })
  t.teardown(() => lab.destroy())
  // With the default lease, a holder that a busy machine stalls for 240 ms fails over, and a failover does not drain.
  const document = { ...tcpDocument(lab), failover: { drainTimeout: '5m', timing: 'wan' } }
  const vips = (tcpDocument(lab).vips as object[]).map((vip) => ({ ...vip, group: 'all' }))
  await lab.startCluster({ document: { ...document, vips } })
  const holderAndOther = async () => {
    const { holder } = await lab.waitHealthy(timeoutMs)
    return [lab.node(holder), lab.node(holder === 'node1' ? 'node2' : 'node1')] as const
  }

  const [first, second] = await holderAndOther()
  const moves = (): string[] =>
    readFileSync(lab.logFile(first.name), 'utf8').match(/group all goes from \w+ to \w+/g) ?? []
  const earlierMoves = moves().length
  const old = await openConnections(lab, 3, 0)
  const { status, body } = await first.api('POST', '/hand-over?accept=all', { group: 'all', to: second.name })
  t.is(status, 200, [describe(body), first.logTail(), second.logTail()].join('\n'))
  await reaches(lab, second.name, first.name)
  t.deepEqual(await old.broken(), [])
  const { stdout } = await second.host.exec(second.command('status', '--dir', second.directory))
  t.regex(stdout, new RegExp(`front6: ${first.name} is draining connections: 3 left, for at most \\d+ s`))
  t.regex(await first.get<string>('/metrics'), /^haechi_vip_draining_connections\{vip="front",.*\} 3$/m)
  old.close()
  await reaches(lab, second.name)
  t.deepEqual(moves().slice(earlierMoves), [`group all goes from ${first.name} to ${second.name}`])

  await lab.cluster.apply(document, second)
  await reaches(lab, (await lab.waitHealthy(timeoutMs)).leader)
  const [stopping, next] = await holderAndOther()
  const last = await openConnections(lab, 3, 0)
  const stopped = stopping.stop()
  await reaches(lab, next.name, stopping.name)
  t.deepEqual(await last.broken(), [])
  last.close()
  await stopped
  t.regex(readFileSync(lab.logFile(stopping.name), 'utf8'), /draining connections: 6 left, for at most \d+ s/)
})
