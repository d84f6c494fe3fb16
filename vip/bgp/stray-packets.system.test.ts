/** Forwarding of packets to the node that owns their connection, without loops, on real hosts. Needs root. */
import { createInterface } from 'node:readline'
import anyTest, { type TestFn } from 'ava'
import { Hosts, until, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { nextInRing, strayScript } from './stray-packets.ts'
import { demand } from '../../testing/demands.ts'
import { spawnInside } from '../../testing/namespaces.ts'

demand('real-timing')

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('nft', 'ss', 'sysctl')
const onHosts = skipIf(test.serial, impossible)

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

test('all nodes compute the same forwarding ring', (t) => {
  const nodes = ['b', 'a', 'c'].map((id) => ({ id }))
  t.deepEqual(
    ['a', 'b', 'c'].map(
      (self) =>
        nextInRing(
          self,
          nodes.filter(({ id }) => id !== self),
        )?.id,
    ),
    ['b', 'c', 'a'],
  )
  t.is(nextInRing('a', []), undefined)
})

test('without VIPs or another node, no forwarding rules remain', (t) => {
  const clean =
    'table ip haechi_stray\ndelete table ip haechi_stray\ntable ip6 haechi_stray\ndelete table ip6 haechi_stray\n'
  t.is(
    strayScript({ addresses: [], nodes: 2, next: { 4: { address: '10.0.0.2', interface: 'eth0' }, 6: undefined } }),
    clean,
  )
  t.is(strayScript({ addresses: ['192.0.2.1', '2001:db8::1'], nodes: 1, next: { 4: undefined, 6: undefined } }), clean)
})

/** Answers each line with the host's name. */
const server = (name: string) => `
import { createServer } from 'node:net'
for (const host of ['192.0.2.9', '2001:db8::9']) createServer((socket) => socket.on('error', () => {}).on('data', () => socket.write('${name}\\n'))).listen(80, host, () => console.log('listens'))
`
/** Connects, and sends a line for each line that it reads. */
const client = (address: string) => `
import { connect } from 'node:net'
const socket = connect(80, '${address}')
socket.on('connect', () => console.log('connected')).on('data', (data) => process.stdout.write(data)).on('error', (error) => console.log(error.code))
process.stdin.on('data', (data) => socket.write(data))
`

onHosts('a connection survives when its packets reach another node, and an unknown connection is reset', async (t) => {
  const { hosts } = t.context
  const ends: (() => void)[] = []
  const start = (host: 'a' | 'b' | 'client', source: string) => {
    const child = spawnInside(
      hosts.namespace(host),
      [process.execPath, '--input-type=module', '-e', source],
      ['pipe', 'pipe', 'inherit'],
    )
    ends.push(() => child.kill('SIGKILL'))
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    return { child, line: async () => (await lines.next()).value as string | undefined }
  }
  try {
    const peer = { a: 2, b: 1 } as const
    for (const host of ['a', 'b'] as const) {
      await hosts.in(host, 'ip', 'address', 'add', '192.0.2.9/32', 'dev', 'lo')
      await hosts.in(host, 'ip', 'address', 'add', '2001:db8::9/128', 'dev', 'lo')
      await hosts.in(host, 'sysctl', '-qw', 'net.ipv4.tcp_fwmark_accept=1')
      const script = strayScript({
        addresses: ['192.0.2.9', '2001:db8::9'],
        nodes: 2,
        next: {
          4: { address: `10.77.0.${peer[host]}`, interface: 'eth0' },
          6: { address: `fd77::${peer[host]}`, interface: 'eth0' },
        },
      })
      const { code, output } = await hosts.in(host, 'sh', '-c', `nft -f - <<'END'\n${script}\nEND`)
      t.is(code, 0, output)
      const listening = start(host, server(host))
      t.is(await listening.line(), 'listens')
      t.is(await listening.line(), 'listens')
    }
    const way = async (address: string, to: 1 | 2) => {
      const gateway = address.includes(':') ? `fd77::${to}` : `10.77.0.${to}`
      const { code, output } = await hosts.in('client', 'ip', 'route', 'replace', address, 'via', gateway)
      t.is(code, 0, output)
    }
    for (const address of ['192.0.2.9', '2001:db8::9']) {
      await way(address, 1)
      const one = start('client', client(address))
      t.is(await one.line(), 'connected')
      for (const to of [1, 2, 1, 2] as const) {
        await way(address, to)
        one.child.stdin.write('x\n')
        t.is(await one.line(), 'a', `${address} by way of ${to}`)
      }
      // New connections stay on the node that receives them.
      const two = start('client', client(address))
      t.is(await two.line(), 'connected')
      two.child.stdin.write('x\n')
      t.is(await two.line(), 'b')
      // The server silently loses the connection, so the packet passes the ring once and gets a reset.
      await hosts.in('a', 'ss', '-K', 'dst', address.includes(':') ? '[fd77::3]' : '10.77.0.3')
      const counted = async () => (await hosts.dropped('b')).reduce((sum, count) => sum + count, 0)
      const before = await counted()
      one.child.stdin.write('x\n')
      t.regex((await one.line()) ?? '', /ECONNRESET|EPIPE/)
      t.true((await counted()) - before <= 3)
    }
    // With SYN cookies there is no socket yet, so the ACK passes the ring and returns.
    await hosts.in('b', 'sysctl', '-qw', 'net.ipv4.tcp_syncookies=2')
    await until('a connection by a cookie', async () => {
      const three = start('client', client('192.0.2.9'))
      if ((await three.line()) !== 'connected') return false
      three.child.stdin.write('x\n')
      return (await three.line()) === 'b'
    })
  } finally {
    for (const end of ends) end()
  }
})

onHosts('bug: the rules of a dead process are deleted even if its VIPs were removed meanwhile', async (t) => {
  const { hosts } = t.context
  const apply = (addresses: readonly string[]) =>
    hosts.script(
      'a',
      `
    import { StrayPackets } from ${JSON.stringify(new URL('stray.ts', import.meta.url).href)}
    import { testDisk } from ${JSON.stringify(new URL('../testing/disk.ts', import.meta.url).href)}
    const next = { address: '10.77.0.2', interface: 'eth0' }
    console.log(await new StrayPackets(testDisk()).apply({ addresses: ${JSON.stringify(addresses)}, nodes: 2, next: { 4: next, 6: undefined } }))
    process.exit(0)`,
    )
  const tables = async () => (await hosts.in('a', 'nft', 'list', 'tables')).output
  t.is((await apply(['192.0.2.9'])).trim(), '')
  t.regex(await tables(), /haechi_stray/)
  t.is((await apply([])).trim(), '')
  t.notRegex(await tables(), /haechi_stray/)
})
