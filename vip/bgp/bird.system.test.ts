/** A BIRD of its own on a real host, with a router beside it. Needs root. */
import type { ChildProcessByStdio } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import anyTest, { type TestFn } from 'ava'
import { testDisk } from '../testing/disk.ts'
import { Hosts, until, whyNoHosts } from '../testing/hosts.ts'
import type { BirdPlan } from './bird-config.ts'
import { Bird, type BirdStatus } from './bird.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'
import { spawnInside } from '../../testing/namespaces.ts'

demand('real-timing')

const test = anyTest as TestFn<{ hosts: Hosts; folder: string; ends: (() => Promise<unknown>)[] }>
const impossible = await whyNoHosts('bird', 'setpriv', 'nft', 'ethtool')
const onHosts = skipIf(test.serial, impossible)

const vip = '192.0.2.10'
const plan: BirdPlan = {
  routerId: '10.77.0.1',
  localAs: 65001,
  holdTimeS: 9,
  bfd: { intervalMs: 50, multiplier: 3 },
  med: undefined,
  prepend: 0,
  leaving: false,
  neighbors: [{ name: 'tor', address: '10.77.0.3', interface: undefined, remoteAs: 65000, password: 'secret; }' }],
  addresses: [vip],
  peers: [],
}
const routerConfig = `router id 10.77.0.3;
protocol device { scan time 2; }
protocol kernel { ipv4 { import none; export all; }; }
protocol bfd { interface "eth0" { min rx interval 50 ms; min tx interval 50 ms; multiplier 3; }; }
protocol bgp node { local as 65000; neighbor 10.77.0.1 as 65001; password "secret; }"; bfd on; connect delay time 1; connect retry time 1; error wait time 1, 1; ipv4 { import all; export none; }; }
`

test.beforeEach(async (t) => {
  if (impossible !== '') return
  t.context.hosts = await Hosts.make()
  t.context.folder = mkdtempSync(join(tmpdir(), 'haechi-bgp-'))
  t.context.ends = []
})
test.afterEach.always(async (t) => {
  for (const end of t.context.ends ?? []) await end()
  await t.context.hosts?.remove()
  if (t.context.folder !== undefined) rmSync(t.context.folder, { recursive: true, force: true })
})

type Context = {
  readonly context: { readonly hosts: Hosts; readonly folder: string; readonly ends: (() => Promise<unknown>)[] }
}

function start(
  { context }: Context,
  host: 'a' | 'client',
  ...argv: readonly string[]
): ChildProcessByStdio<Writable, Readable, null> {
  const child = spawnInside(context.hosts.namespace(host), argv, ['pipe', 'pipe', 'inherit'])
  const ended = new Promise((resolve) => child.once('close', resolve))
  context.ends.push(() => {
    child.kill('SIGKILL')
    return ended
  })
  return child
}

/** Starts the announcing process, and provides a query for its status. */
function announcer(t: Context): {
  readonly child: ChildProcessByStdio<Writable, Readable, null>
  ask(line: string): Promise<BirdStatus>
} {
  const script = fileURLToPath(new URL('../testing/announcer.ts', import.meta.url))
  const child = start(
    t,
    'a',
    process.execPath,
    '--disable-warning=ExperimentalWarning',
    script,
    join(t.context.folder, 'node'),
  )
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return {
    child,
    ask: async (line) => {
      child.stdin.write(`${line}\n`)
      return JSON.parse((await lines.next()).value as string) as BirdStatus
    },
  }
}

function router(t: Context, config = routerConfig): void {
  const file = join(t.context.folder, 'router.conf')
  writeFileSync(file, config)
  start(t, 'client', 'bird', '-f', '-c', file, '-s', join(t.context.folder, 'router.ctl')).stdout.resume()
}

const hasRoute = async ({ context }: Context): Promise<boolean> =>
  (await context.hosts.in('client', 'ip', 'route', 'show', vip)).output.includes('via 10.77.0.1')

/** The ids of the BIRD processes in the announcer's directory. */
function birds({ context }: Context): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        return (
          readlinkSync(`/proc/${pid}/cwd`).startsWith(join(context.folder, 'node')) &&
          readFileSync(`/proc/${pid}/comm`, 'utf8').trim() === 'bird'
        )
      } catch {
        return false
      }
    })
}

onHosts('BFD comes up with a router that checks the source port, also after a firewall reload', async (t) => {
  const { hosts } = t.context
  await hosts.in('a', 'sysctl', 'net.ipv4.ip_local_port_range=10240 49151')
  // Without offload, the router verifies the checksum.
  await hosts.in('a', 'ethtool', '-K', 'eth0', 'tx', 'off')
  const strict = 'type filter hook input priority 0; udp dport 3784 udp sport < 49152 counter drop'
  t.is((await hosts.in('client', 'nft', `table inet strict { chain in { ${strict}; }; }`)).code, 0)
  const node = announcer(t)
  await node.ask(JSON.stringify(plan))
  t.is((await hosts.in('a', 'nft', 'flush', 'ruleset')).code, 0)
  router(t)
  await until('BFD is up', async () => (await node.ask('status')).routers[0]?.bfd === 'up')
  t.regex((await hosts.in('client', 'nft', 'list', 'ruleset')).output, /counter packets 0 /)
  await node.ask('stop')
  await until('the rule is gone', async () => (await hosts.in('a', 'nft', 'list', 'tables')).output === '')
})

onHosts('the router has the route only while it is announced, and a dead BIRD is restarted', async (t) => {
  router(t)
  const node = announcer(t)
  t.is((await node.ask(JSON.stringify(plan))).error, '')
  await until('the route', () => hasRoute(t))
  const status = await until('BFD', async () => {
    const now = await node.ask('status')
    return now.routers[0]?.bfd === 'up' && now
  })
  t.like(status, {
    state: 'running',
    routers: [{ name: 'tor', address: '10.77.0.3', state: 'established', routes: 1, error: '' }],
  })
  const [pid] = birds(t)
  t.notRegex(readFileSync(`/proc/${pid}/status`, 'utf8'), /^Uid:\s+0/m, 'it does not run as root where it has a user')
  await node.ask(JSON.stringify({ ...plan, addresses: [] }))
  await until('no route', async () => !(await hasRoute(t)), 1000)
  t.is((await node.ask('status')).routers[0]?.state, 'established', 'the session stays')
  t.deepEqual(birds(t), [pid])
  await node.ask(JSON.stringify(plan))
  await until('the route again', () => hasRoute(t))
  process.kill(pid!, 'SIGKILL')
  await until('no route', async () => !(await hasRoute(t)))
  await until('the route of the next one', () => hasRoute(t), 20_000)
  t.is((await node.ask('stop')).state, 'off')
  t.deepEqual(birds(t), [])
})

onHosts('BIRD and its route end at once when the announcing process dies', async (t) => {
  router(t)
  const node = announcer(t)
  await node.ask(JSON.stringify(plan))
  await until('the route', () => hasRoute(t))
  node.child.kill('SIGKILL')
  await until('no route', async () => !(await hasRoute(t)), 1000)
  await until('no BIRD', () => birds(t).length === 0, 1000)
  t.pass()
})

onHosts('bug: on a stalled disk, BIRD keeps its route and can withdraw it', async (t) => {
  router(t)
  const node = announcer(t)
  await node.ask(JSON.stringify(plan))
  await until('the route', () => hasRoute(t))
  const before = birds(t)
  await node.ask('stall')
  t.deepEqual(readdirSync(join(t.context.folder, 'node')), ['bird.ctl'], 'the configuration is not on the disk')
  t.like(await node.ask(JSON.stringify({ ...plan, med: 5 })), { state: 'running', error: '' })
  t.true(await hasRoute(t))
  await node.ask(JSON.stringify({ ...plan, addresses: [] }))
  await until('no route', async () => !(await hasRoute(t)), 1000)
  await node.ask(JSON.stringify(plan))
  await until('the route again', () => hasRoute(t))
  t.deepEqual(birds(t), before)
})

onHosts('a start that waits for a stalled disk starts one BIRD, with the newest plan', async (t) => {
  router(t)
  const node = announcer(t)
  await node.ask('stall')
  const lines = [JSON.stringify({ ...plan, addresses: [] }), 'stop', JSON.stringify(plan)]
  for (const { state } of await Promise.all(lines.map((line) => node.ask(line)))) t.is(state, 'starting')
  t.deepEqual(birds(t), [])
  await node.ask('resume')
  await until('the route', () => hasRoute(t))
  t.is(birds(t).length, 1)
})

for (const end of ['stop', 'abandon'] as const)
  test(`a start that waits for a stalled disk starts nothing after ${end}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'haechi-bgp-'))
    t.teardown(() => rmSync(folder, { recursive: true, force: true }))
    for (const program of ['bird', 'setpriv']) writeFileSync(join(folder, program), '', { mode: 0o755 })
    const disk = testDisk()
    const directory = join(folder, 'own')
    const prepareProgram = async () => ({ spawn: (): never => t.fail('BIRD was started') })
    const bird = new Bird({ directory, disk: { ...disk, prepareProgram }, log: () => undefined, path: [folder] })
    disk.stall()
    const started = bird.configure(plan)
    const ended = bird[end]()
    disk.resume()
    await Promise.all([started, ended])
    t.is(bird.status().state, 'off')
    await bird.stop()
    t.false(existsSync(directory))
  })

onHosts('an unnumbered session carries IPv4 and IPv6 routes over link-local addresses', async (t) => {
  const { hosts, folder } = t.context
  const addressOf = (host: 'a' | 'client') =>
    until(
      `link-local address of ${host}`,
      async () =>
        /inet6 (fe80\S+)\/64 scope link(?! tentative)/.exec(
          (await hosts.in(host, 'ip', '-6', 'address', 'show', 'dev', 'eth0')).output,
        )?.[1],
    )
  const [own, others] = [await addressOf('a'), await addressOf('client')]
  const file = join(folder, 'router.conf')
  writeFileSync(
    file,
    `router id 10.77.0.3;
protocol device { scan time 2; }
protocol kernel { ipv4 { import none; export all; }; }
protocol kernel { ipv6 { import none; export all; }; }
protocol bgp node { local as 65000; neighbor ${own}%'eth0' as 65001; connect delay time 1; connect retry time 1; error wait time 1, 1;
  ipv4 { import all; export none; extended next hop on; }; ipv6 { import all; export none; }; }
`,
  )
  start(t, 'client', 'bird', '-f', '-c', file, '-s', join(folder, 'router.ctl')).stdout.resume()
  const node = announcer(t)
  const leaf = { name: 'leaf', address: undefined, interface: 'eth0', remoteAs: 65000, password: undefined }
  await node.ask(JSON.stringify({ ...plan, bfd: undefined, neighbors: [leaf], addresses: [vip, '2001:db8::10'] }))
  await until(
    'the IPv4 route',
    async () => (await hosts.in('client', 'ip', 'route', 'show', vip)).output.includes(`via inet6 ${own}`),
    20_000,
  )
  await until('the IPv6 route', async () =>
    (await hosts.in('client', 'ip', '-6', 'route', 'show', '2001:db8::10')).output.includes(`via ${own}`),
  )
  t.like((await node.ask('status')).routers[0], {
    name: 'leaf',
    address: `${others}%eth0`,
    state: 'established',
    bfd: 'none',
    routes: 2,
  })
})

test('bug: router passwords are deleted from the disk when BGP is no longer configured', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-bgp-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  // Files that a killed process has left.
  mkdirSync(join(folder, 'bird'))
  writeFileSync(join(folder, 'bird', 'bird.conf'), 'password "secret";')
  await new Bird({ directory: join(folder, 'bird'), disk: testDisk(), log: () => undefined }).configure(undefined)
  t.deepEqual(readdirSync(folder), [])
})

test('bug: connections to the BGP port cannot flood the log', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-bgp-'))
  const logged: string[] = []
  const bird = new Bird({
    directory: join(folder, 'own'),
    disk: testDisk(),
    log: (_level, message) => void logged.push(message),
    path: [folder],
  })
  t.teardown(async () => {
    await bird.stop()
    rmSync(folder, { recursive: true, force: true })
  })
  // A script that stands in for BIRD.
  writeFileSync(join(folder, 'bird'), '', { mode: 0o755 })
  writeFileSync(
    join(folder, 'setpriv'),
    '#!/bin/sh\nfor i in $(seq 1000); do echo "now <WARN> BGP: Unexpected connect $i" >&2; done\nexec sleep 60\n',
    { mode: 0o755 },
  )
  void bird.configure(plan)
  await until('the rest is counted', () => logged.some((line) => line.includes('more lines')))
  t.true(logged.length < 100, `${logged.length} lines`)
})

test('a missing BIRD is reported', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-bgp-'))
  const bird = new Bird({ directory: join(folder, 'bird'), disk: testDisk(), log: () => undefined, path: [] })
  t.teardown(async () => {
    await bird.stop()
    rmSync(folder, { recursive: true, force: true })
  })
  await bird.configure(plan)
  t.like(bird.status(), { state: 'failed', routers: [] })
  t.regex(bird.status().error, /BIRD 2 is not installed on this node.*apt-get install bird2/)
})

onHosts('bug: an iBGP router accepts the route when prepend is set', async (t) => {
  router(t, routerConfig.replace('local as 65000;', 'local as 65001; direct;'))
  const internal: BirdPlan = { ...plan, prepend: 2, neighbors: [{ ...plan.neighbors[0]!, remoteAs: 65001 }] }
  t.is((await announcer(t).ask(JSON.stringify(internal))).error, '')
  t.true(await until('the route', () => hasRoute(t)))
})
