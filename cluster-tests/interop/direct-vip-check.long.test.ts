/** A cluster finds a member that lacks the VIP, and the commands of `haechi member setup` fix it. Needs root. */
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { allMembers, directDocument, DirectLab, healthCheck, whyNoDirectLab } from './direct/direct-lab.ts'
import { shell } from './direct/members.ts'

const name = `dsrv${process.pid}`
const labTest = skipIf(test.serial, await whyNoDirectLab('sysctl'))

labTest('a member without the VIP gets no direct traffic until it is set up', async (t) => {
  t.timeout(180_000)
  t.teardown(() => openLab({ name }).destroy())
  const direct = await DirectLab.create(name, 1)
  const { lab } = direct
  const { vip, vip6 } = lab.plan
  const member = lab.host('backend3')
  await shell(member, `ip address del ${vip}/32 dev lo\nip address del ${vip6}/128 dev lo`)
  const document = directDocument(lab)
  for (const pool of document.pools) pool['healthCheck'] = { ...healthCheck, fall: 2 }
  // The IPv6 pool is shared with a proxied listener.
  const proxied = { name: 'proxied', vip: 'six', port: 8088, pool: 'six' }
  document.listeners = [...document.listeners.filter(({ protocol }) => protocol === 'tcp'), proxied]
  await lab.cluster.start({ document })

  const holder = await direct.holder()
  for (const host of [vip, vip6]) await direct.waitForOutcomes(['backend1', 'backend2'], host)
  const status = await waitFor(
    'the verdicts of both nodes',
    async () => {
      const found = await holder.get<ClusterOverview>('/status')
      const excluded = found.listeners[1]?.direct?.members.find((one) => one.member === 'backend3')
      const isSettled = found.pools[0]?.members[2]?.health === 'down' && found.pools[1]?.members[2]?.health === 'up'
      return isSettled && excluded?.problems.length === 2 ? found : undefined
    },
    { timeoutMs: 60_000 },
  )
  t.regex(status.pools[0]!.members[2]!.lastProbe, /loopback interface.*haechi member setup tcp-four/)
  t.regex(status.pools[1]!.members[2]!.lastProbe, /not used by listener tcp-six/)
  t.deepEqual(new Set(status.vips.map(({ error }) => error)), new Set(['']))

  for (const listener of ['tcp-four', 'tcp-six']) {
    const { code, stdout, stderr } = await holder.host.exec(holder.command('member', 'setup', listener))
    t.is(code, 0, stderr)
    await shell(member, stdout)
  }
  for (const host of [vip, vip6]) await direct.waitForOutcomes(allMembers, host)
})
