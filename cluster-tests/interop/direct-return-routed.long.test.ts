/** Direct server return behind a router: active-active with ECMP, and path MTU discovery. Needs root and BIRD. */
import test from 'ava'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { powerOff } from '../drills/faults.ts'
import { routedDocument, startRouter } from '../lab/bgp.ts'
import { openLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { allMembers, directDocument, DirectLab, directPort, whyNoDirectLab } from './direct/direct-lab.ts'
import { shell } from './direct/members.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const fileBytes = 2 ** 22
const name = `dsrr${process.pid}`
const unavailable = await whyNoDirectLab('bird', 'setpriv')
const labTest = skipIf(test.serial, unavailable)
let direct: DirectLab

/** The IPv4 VIP is active-active; the IPv6 VIP is on the nodes' network. */
function documentWith(members: readonly string[], drained: readonly string[] = []): unknown {
  const document = directDocument(direct.lab, { members })
  document.vips[0] = { name: 'four', address: direct.lab.plan.vip, mode: 'active-active' }
  const { bgp } = routedDocument() as { bgp: object }
  return { ...document, bgp: { ...bgp, nodes: drained.map((node) => ({ name: node, drain: true })) } }
}

async function waitForNextHops(...nodes: string[]): Promise<void> {
  const { lab } = direct
  await waitFor(
    `routes through ${nodes.join(', ')}`,
    async () => {
      const route = await shell(lab.host('router'), `ip route show ${lab.plan.vip}`)
      const used = lab.cluster.serving().filter(({ host }) => route.includes(`via ${host.address} `))
      return used.map((node) => node.name).join() === nodes.join() || route
    },
    { timeoutMs: 60_000 },
  )
}

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  direct = await DirectLab.create(name, fileBytes, 'routed')
  const router = direct.lab.host('router')
  await shell(router, 'echo 1 > /proc/sys/net/ipv6/conf/all/forwarding; ip address add fd78::1/64 dev outside nodad')
  await shell(direct.client, 'ip route add default via fd78::1')
  for (const member of allMembers)
    await shell(direct.lab.host(member), `ip route add default via ${router.plan.address6}`)
  startRouter(direct.lab)
  await direct.lab.cluster.start({ document: documentWith(allMembers) })
  await waitForNextHops('node1', 'node2', 'node3')
})

test.after.always(async () => {
  if (unavailable === '') await openLab({ name }).destroy()
})

labTest('ICMP "too big" from a hop with a small MTU reaches the member of the flow', async (t) => {
  const { lab, client } = direct
  for (const [vip, address] of [
    [lab.plan.vip, client.address],
    [lab.plan.vip6, client.plan.address6],
  ] as const) {
    await direct.waitForOutcomes(allMembers, vip)
    // Only the router knows the limit, so client and member agree on segments that are too large.
    await shell(lab.host('router'), `ip route add ${address} dev outside mtu lock 1300`)
    const member = await direct.curl(vip, directPort, '/file', '-o', '/dev/null', '-w', '%header{x-member}')
    for (const each of allMembers) {
      const route = await shell(lab.host(each), `ip route get ${address} from ${vip}`)
      t.is(route.includes('mtu 1300'), each === member, `${each}: ${route}`)
    }
  }
})

labTest('500 flows survive the addition of members and ECMP rehashes', async (t) => {
  const { lab, agent } = direct
  const group = 'flows'
  await direct.apply(documentWith(['backend1']))
  await direct.waitForOutcomes(['backend1'])
  await direct.holder()
  const flows = await agent.call('open', { group, host: lab.plan.vip, port: directPort, count: 500, busy: 250 })
  t.deepEqual(flows, { backend1: 500 })
  await direct.apply(documentWith(allMembers))
  await direct.waitForOutcomes(allMembers)

  await direct.apply(documentWith(allMembers, ['node1']))
  await waitForNextHops('node2', 'node3')
  t.deepEqual(await agent.call('check', { group }), flows, 'a node drains')

  await direct.apply(documentWith(allMembers))
  await waitForNextHops('node1', 'node2', 'node3')
  t.deepEqual(await agent.call('check', { group }), flows, 'it returns')

  await powerOff.begin(lab.node('node2'), { lab, system: lab, random: Math.random }, {})
  await waitForNextHops('node1', 'node3')
  t.deepEqual(await agent.call('check', { group }), flows, 'another node loses its power')
})
