/** Kernel forwarding keeps a renamed member in service while its checks start over. Needs root. */
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { allMembers, directDocument, DirectLab, directPort, healthCheck, whyNoDirectLab } from './direct/direct-lab.ts'
import { memberPorts, shell } from './direct/members.ts'

const name = `dsrn${process.pid}`
const labTest = skipIf(test.serial, await whyNoDirectLab())
const checkPort = memberPorts.transparent

labTest('a renamed member gets direct and NAT connections before its first check has a result', async (t) => {
  t.timeout(180_000)
  t.teardown(() => openLab({ name }).destroy())
  const direct = await DirectLab.create(name, 1)
  const { lab } = direct
  const { vip, vip6 } = lab.plan
  // The IPv6 VIP uses NAT, whose members must not have the address.
  for (const member of allMembers) await shell(lab.host(member), `ip address del ${vip6}/128 dev lo`)
  const documentOf = (prefix: string, member: string) => {
    const { vips, pools } = directDocument(lab, { memberFields: { backend3: { name: member } } })
    const check = { ...healthCheck, port: checkPort, fall: 100 }
    return {
      vips,
      pools: pools.map((pool, at) => ({ ...pool, name: `${prefix}-${at}`, healthCheck: check })),
      listeners: ['direct', 'nat'].map((forward, at) => ({
        name: forward,
        vip: vips[at]!['name'],
        protocol: 'tcp',
        port: directPort,
        pool: `${prefix}-${at}`,
        forward,
      })),
    }
  }
  await lab.cluster.start({ document: documentOf('shop', 'old') })
  const holder = await direct.holder()
  const waitForChecks = (prefix: string, member: string, up: number) =>
    waitFor(
      `${up} members up in the pools of ${prefix}`,
      async () => {
        const { pools, nodes, revision } = await holder.get<ClusterOverview>('/status')
        return (
          nodes.every(({ role, report }) => role !== 'node' || report?.revisionInForce === revision) &&
          pools.every((pool) => pool.name.startsWith(prefix) && pool.members[2]?.name === member && pool.up >= up)
        )
      },
      { timeoutMs: 60_000 },
    )
  await waitForChecks('shop', 'old', 3)
  for (const host of [vip, vip6]) await direct.waitForOutcomes(allMembers, host)
  await shell(
    lab.host('backend3'),
    `nft add table inet checks
    nft add chain inet checks input '{ type filter hook input priority 0; }'
    nft add rule inet checks input tcp dport ${checkPort} drop`,
  )

  for (const prefix of ['shop', 'store']) {
    await direct.apply(documentOf(prefix, 'new'))
    await waitForChecks(prefix, 'new', 2)
    for (const host of [vip, vip6]) {
      const counts = await direct.agent.call('sample', { host, port: directPort, count: 60 })
      t.deepEqual(Object.keys(counts).toSorted(), [...allMembers], `${prefix} at ${host}`)
    }
  }
})
