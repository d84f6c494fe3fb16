/** What a router learns from a holder, and the holder's routes to it, on real hosts. `client` is the router. */
import anyTest, { type TestFn } from 'ava'
import { Hosts, until, vip, whyNoHosts, type Holder } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('sysctl')
const onHosts = skipIf(test.serial, impossible)
const [v4, v6] = ['10.77.0.100', 'fd77::100']
const gateways = ['10.77.0.3', 'fd77::3']

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

async function hold(holder: Holder, term: number): Promise<void> {
  holder.lease(term, 50_000)
  await holder.reaches('held')
}

for (const isVirtual of [false, true])
  onHosts(
    `a router that ignores unsolicited announcements learns the ${isVirtual ? 'virtual' : "holder's"} MAC address`,
    async (t) => {
      const { hosts } = t.context
      const ignoring = ['net.ipv4.conf.eth0.drop_gratuitous_arp=1', 'net.ipv6.conf.eth0.drop_unsolicited_na=1']
      t.is((await hosts.in('client', 'sysctl', ...ignoring)).code, 0)
      for (const address of [v4, v6])
        await hosts.in(
          'client',
          ...`ip neighbour add ${address} lladdr 02:00:00:00:00:99 dev eth0 nud reachable`.split(' '),
        )
      const vips = [v4, v6].map((address) => ({ ...vip(address), ...(isVirtual && { virtualMac: 7 }) }))
      await hold(await hosts.holder('a', { vips, gateways }), 1)
      for (const [index, address] of [v4, v6].entries()) {
        const mac = isVirtual ? `00:00:5e:00:0${index + 1}:07` : await hosts.mac('a')
        await until(`${address} at ${mac}`, async () => (await hosts.neighbour(address)) === mac)
        await until(`a reply from ${address}`, () => hosts.answers(address))
      }
    },
  )

onHosts('a new MAC address of the interface, as after a change in a bond, restarts the announcements', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4)], gateways })
  const count = async (): Promise<number> => (await holder.report()).vips[0]!.announcements
  await hold(holder, 1)
  await until('the first announcements', async () => (await count()) >= 4, 20_000)
  const before = await count()
  await hosts.in('a', 'ip', 'link', 'set', 'eth0', 'address', '02:00:00:00:00:42')
  // Without a restart, four more would take half a minute.
  await until('four more announcements', async () => (await count()) >= before + 4, 20_000)
  t.is(await hosts.neighbour(v4), '02:00:00:00:00:42')
})

onHosts('the default routes of an interface with only VIPs survive a release and a crash', async (t) => {
  const { hosts } = t.context
  await hosts.in('a', 'ip', 'address', 'flush', 'dev', 'eth0', 'scope', 'global')
  for (const gateway of gateways)
    await hosts.in('a', 'ip', 'route', 'add', 'default', 'via', gateway, 'dev', 'eth0', 'onlink')
  const defaultRoutes = async (): Promise<number | undefined> =>
    (await hosts.in('a', 'ip', 'route', 'show', 'table', 'all')).output.match(/^default via/gm)?.length
  const isGone = async (): Promise<boolean> => !(await hosts.has('a', v4)) && !(await hosts.has('a', v6))
  const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  await hold(holder, 1)
  await holder.close()
  await until('the release', isGone)
  t.is(await defaultRoutes(), 2)
  holder.renew(2)
  // The VIPs have host prefixes, so a reply needs the default route.
  for (const address of [v4, v6]) await until(`a reply from ${address}`, () => hosts.answers(address))
  await holder.kill()
  await until('the expiry of the addresses', isGone)
  t.is(await defaultRoutes(), 2)
})
