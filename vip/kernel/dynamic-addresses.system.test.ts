/** A VIP that equals an address which the host has by DHCP or SLAAC. Needs root. */
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import anyTest, { type ExecutionContext, type TestFn } from 'ava'
import { Hosts, until, vip, whyNoHosts, type Holder } from '../testing/hosts.ts'
import { skipIf, whyNoPrograms } from '../testing/prerequisites.ts'
import { spawnInside } from '../../testing/namespaces.ts'

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('nft')
const onHosts = skipIf(test.serial, impossible)
const withBird = skipIf(test.serial, impossible, whyNoPrograms('bird'))

type Context = ExecutionContext<{ hosts: Hosts }>

const v4 = '10.77.0.100'
const v6 = 'fd77::100'

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

async function ip(t: Context, command: string): Promise<string> {
  const { code, output } = await t.context.hosts.in('a', 'ip', ...command.split(' '))
  t.is(code, 0, output)
  return output
}

function refused(holder: Holder): Promise<boolean> {
  return until('every VIP is refused', async () => {
    const { vips } = await holder.report()
    return vips.every(({ state, error }) => state === 'failed' && error.includes('on this node by another program'))
  })
}

async function stillWorks(t: Context, address: string): Promise<void> {
  t.true(await t.context.hosts.has('a', address))
  await until(`${address} responds`, () => t.context.hosts.answers(address, true))
}

onHosts('bug: a VIP equal to the DHCP address deletes neither that address nor the default route', async (t) => {
  await ip(t, 'address del 10.77.0.1/24 dev eth0')
  await ip(t, `address add ${v4}/24 dev eth0 valid_lft 3600 preferred_lft 3600`)
  await ip(t, `address add ${v6}/128 dev eth0 nodad valid_lft 3600 preferred_lft 0`)
  await ip(t, 'route add default via 10.77.0.3')
  const holder = await t.context.hosts.holder('a', { vips: [{ ...vip(v4), prefixLength: 24 }, vip(v6)] })
  holder.renew(1)
  await refused(holder)
  // About to expire, it looks like one of Haechi's.
  await ip(t, `address change ${v4}/24 dev eth0 valid_lft 60 preferred_lft 0`)
  await holder.configure([{ ...vip(v4), prefixLength: 24 }, vip(v6)])
  await refused(holder)
  await ip(t, `address change ${v4}/24 dev eth0 valid_lft 3600 preferred_lft 3600`)
  for (const address of [v4, v6]) await stillWorks(t, address)
  await holder.stop()
  for (const address of [v4, v6]) await stillWorks(t, address)
  t.regex(await ip(t, 'route show default'), /via 10\.77\.0\.3/)
})

withBird('a VIP equal to an address from a router advertisement is refused', async (t) => {
  const { hosts } = t.context
  const folder = mkdtempSync(join(tmpdir(), 'haechi-radv-'))
  const file = join(folder, 'bird.conf')
  const advertise = 'protocol radv { interface "eth0" { max ra interval 4; prefix fd78::/64 { }; }; }'
  writeFileSync(file, `router id 10.77.0.3; protocol device { scan time 1; } ${advertise}`)
  await hosts.in('client', 'ip', 'address', 'add', 'fd78::3/64', 'dev', 'eth0', 'nodad')
  const argv = ['bird', '-f', '-c', file, '-s', join(folder, 'bird.ctl')]
  const router = spawnInside(hosts.namespace('client'), argv)
  const ended = once(router, 'close')
  t.teardown(async () => {
    router.kill('SIGKILL')
    await ended
    rmSync(folder, { recursive: true, force: true })
  })
  const address = await until('SLAAC', async () => /inet6 (fd78:\S+)\/64/.exec(await ip(t, 'address show'))?.[1])
  const holder = await hosts.holder('a', { vips: [{ ...vip(address), prefixLength: 64 }] })
  holder.renew(1)
  await refused(holder)
  await holder.stop()
  await stillWorks(t, address)
})

onHosts('an address that DHCP assigns later is left to it, and becomes a VIP again when it is gone', async (t) => {
  const holder = await t.context.hosts.holder('a', { vips: [{ ...vip(v4), prefixLength: 24 }] })
  for (const role of ['standby', 'holder']) {
    await ip(t, `address replace ${v4}/24 dev eth0 valid_lft 3600 preferred_lft 3600`)
    await refused(holder)
    await stillWorks(t, v4)
    t.notRegex(await ip(t, 'address show dev eth0'), /deprecated/, role)
    await ip(t, `address del ${v4}/24 dev eth0`)
    holder.renew(1)
    await holder.reaches('held')
  }
})

onHosts('a new process removes what the released version left, but not a DHCP address that it guarded', async (t) => {
  const { hosts } = t.context
  const vips = [vip(v4), vip(v6), vip('10.77.0.101')]
  await (await hosts.holder('a', { vips })).kill()
  await ip(t, `address add ${v4}/32 dev eth0 valid_lft 60 preferred_lft 0`)
  await ip(t, `address add ${v6}/128 dev eth0 nodad valid_lft 60 preferred_lft 0`)
  await ip(t, 'address add 10.77.0.101/24 dev eth0 valid_lft 3600 preferred_lft 3600')
  await hosts.holder('a', { vips })
  for (const address of [v4, v6]) t.false(await hosts.has('a', address))
  await stillWorks(t, '10.77.0.101')
})
