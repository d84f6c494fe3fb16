/** Forwarding by real kernels: hosts `a` and `b` as nodes, `client` as client and member. Needs root and nft. */
import anyTest, { type TestFn } from 'ava'
import { Hosts, until, whyNoHosts } from '../../../../vip/testing/hosts.ts'
import { skipIf } from '../../../../vip/testing/prerequisites.ts'
import { demand } from '../../../../testing/demands.ts'

demand('real-timing')

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('nft', 'mount', 'setpriv')
const onHosts = skipIf(test.serial, impossible)

const vip = '10.77.0.100'
const member = '10.77.0.3'
const file = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href)

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

interface Wanted {
  readonly listener?: object
  /** Port of the member. */
  readonly port?: number
  readonly version?: 4 | 6
  readonly ownPorts?: readonly object[]
  /** Script that the host runs once forwarding is set up. */
  readonly more?: string
}

/** Applies a document on a host. */
const forwarding = ({ listener = {}, port = 8000, version = 4, ownPorts = [], more = '' }: Wanted = {}): string => `
  import { validateDocument } from ${file('../../../config/validate.ts')}
  import { Conntrack } from ${file('conntrack.ts')}
  import { Forwarding } from ${file('forwarding.ts')}
  const checked = validateDocument({
    haechi: 1, vips: [{ name: 'v', address: '${version === 4 ? vip : 'fd77::100'}' }],
    pools: [{ name: 'p', members: [{ name: 'm', address: '${version === 4 ? member : 'fd77::3'}', port: ${port} }] }],
    listeners: [{ name: 'l', vip: 'v', port: 81, protocol: 'tcp', pool: 'p', forward: 'nat', ...${JSON.stringify(listener)} }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const log = []
  let health = 'checking'
  const forwarding = new Forwarding({ healthOf: () => health, ownPorts: ${JSON.stringify(ownPorts)}, log: (level, text) => log.push(text), gossip: () => undefined, changed: () => undefined })
  await forwarding.apply(checked.document)
  if (log.length > 0) throw new Error(log.join())
  ${more}
  process.exit(0)`

async function move(hosts: Hosts, from: 'a' | 'b' | undefined, to: 'a' | 'b', version: 4 | 6 = 4): Promise<void> {
  const address = version === 4 ? vip : 'fd77::100'
  const place = [`${address}/${version === 4 ? 32 : 128}`, 'dev', 'eth0']
  if (from !== undefined) await hosts.in(from, 'ip', 'address', 'del', ...place)
  await hosts.in(to, 'ip', 'address', 'add', ...place, ...(version === 4 ? [] : ['nodad']))
  await hosts.in('client', 'ip', 'neighbour', 'replace', address, 'lladdr', await hosts.mac(to), 'dev', 'eth0')
}

/**
 * A client and its member exchange `one`, and `two` once the signal file exists. Prints the client address that the
 * member saw, the replies, and how the connection ended.
 */
const conversation = {
  tcp: (to: string, from: string, signal: string): string => `
    import { existsSync } from 'node:fs'
    import { connect, createServer } from 'node:net'
    const seen = []
    let text = ''
    const print = (end) => { console.log(JSON.stringify({ seen, text, end })); process.exit(0) }
    createServer((socket) => {
      seen.push(socket.remoteAddress)
      socket.on('error', () => undefined).pipe(socket)
    }).listen(8000, '${from}', () => {
      const socket = connect(81, '${to}', () => socket.write('one '))
      socket.on('error', (error) => print(error.code))
      socket.on('data', (data) => (text += data) === 'one two ' && print('whole'))
      const timer = setInterval(() => { if (existsSync('${signal}')) { clearInterval(timer); socket.write('two ') } }, 10)
      setTimeout(() => print('silence'), 20000)
    })`,
  // Conntrack treats a UDP flow as established after two seconds.
  udp: (to: string, from: string, signal: string): string => `
    import { existsSync } from 'node:fs'
    import { createSocket } from 'node:dgram'
    const seen = []
    const print = (end) => { console.log(JSON.stringify({ seen, text: 'one two ', end })); process.exit(0) }
    const server = createSocket('udp4', (data, { address, port }) => {
      if (!seen.some((one) => one.port === port)) seen.push({ address, port })
      server.send(data, port, address)
    })
    server.bind(8000, '${from}', () => {
      const client = createSocket('udp4', (data) => data.toString() === 'two' && print('whole'))
      setInterval(() => client.send(existsSync('${signal}') ? 'two' : 'one', 81, '${to}'), 100)
      setTimeout(() => print('silence'), 20000)
    })`,
}

for (const [protocol, version] of [
  ['tcp', 4],
  ['tcp', 6],
  ['udp', 4],
] as const) {
  onHosts(`${protocol} over IPv${version}: a replicated connection continues through another host`, async (t) => {
    const { hosts } = t.context
    const listener = { protocol }
    const [to, from] = version === 4 ? [vip, member] : ['fd77::100', 'fd77::3']
    await hosts.script('a', forwarding({ listener, version }))
    await move(hosts, undefined, 'a', version)
    const signal = `/tmp/haechi-nat-${process.pid}-${protocol}${version}`
    const client = hosts.script('client', conversation[protocol](to, from, signal))
    try {
      const flows = await until('a connection', async () => {
        const found = JSON.parse(
          await hosts.script(
            'a',
            `
          import { Conntrack } from ${file('conntrack.ts')}
          const flows = []
          await new Conntrack().all((flow) => flows.push({ key: flow.key, state: flow.state }))
          console.log(JSON.stringify(flows))`,
          ),
        ) as unknown[]
        return found.length === 1 && found
      })
      // Without the replicated entry, this node would choose a closed port of the member.
      const more = `console.log(JSON.stringify(new Conntrack().insert(${JSON.stringify(flows)}, 3600, true)))`
      t.is((await hosts.script('b', forwarding({ listener, version, port: 8001, more }))).trim(), '""')
      await move(hosts, 'a', 'b', version)
      await hosts.in('client', 'touch', signal)
      const { seen, ...rest } = JSON.parse(await client) as { seen: (string | { address: string })[] }
      t.deepEqual(rest, { text: 'one two ', end: 'whole' })
      t.deepEqual(
        seen.map((one) => (typeof one === 'string' ? one : one.address)),
        [to],
        'one client for the member, all the time',
      )
    } finally {
      await hosts.in('client', 'rm', '-f', signal)
    }
  })
}

onHosts('no other traffic is forwarded, and removing the last NAT listener restores the host', async (t) => {
  const { hosts } = t.context
  const setting = async (): Promise<string> =>
    (await hosts.in('a', 'cat', '/proc/sys/net/ipv4/ip_forward')).output.trim()
  const ends = async (): Promise<string> =>
    (await hosts.in('client', 'bash', '-c', `exec 3<>/dev/tcp/${vip}/81`)).output
  await hosts.script('a', forwarding())
  await move(hosts, undefined, 'a')
  t.is(await setting(), '1')
  t.regex(await ends(), /refused/, 'by the member, where nobody listens')
  // `b` uses `a` as its router.
  await hosts.in('b', 'ip', 'route', 'add', '10.77.0.3/32', 'via', '10.77.0.1')
  t.not((await hosts.in('b', 'ping', '-n', '-c', '1', '-W', '0.5', member)).code, 0)
  // A second process finds the rules that the first one left.
  await hosts.script('a', forwarding({ listener: { forward: 'proxy' } }))
  t.is(await setting(), '0')
  t.notRegex((await hosts.in('a', 'nft', 'list', 'tables')).output, /haechi-nat/)
})

onHosts('a connection that is denied or has no member is refused at once', async (t) => {
  const { hosts } = t.context
  await hosts.script(
    'a',
    forwarding({
      more: `
    const disabled = { ...checked.document, pools: [{ ...checked.document.pools[0], members: [{ ...checked.document.pools[0].members[0], state: 'disabled' }] }] }
    await forwarding.apply(disabled)
    if (log.length > 0) throw new Error(log.join())`,
    }),
  )
  await move(hosts, undefined, 'a')
  const startedMs = performance.now()
  t.regex((await hosts.in('client', 'bash', '-c', `exec 3<>/dev/tcp/${vip}/81`)).output, /refused/)
  t.true(performance.now() - startedMs < 1000, 'a reset, not silence')
})

onHosts('the connection limit applies, and connections of a removed listener last for its drain time', async (t) => {
  const { hosts } = t.context
  await move(hosts, undefined, 'a')
  const client = hosts.script(
    'client',
    `
    import { connect, createServer } from 'node:net'
    createServer((socket) => socket.on('error', () => undefined).pipe(socket)).listen(8000, '${member}')
    const sockets = []
    // The first host sends commands to this port, which is not forwarded.
    createServer((control) => control.on('data', (data) => {
      const [word, index] = data.toString().split(' ')
      if (word === 'end') process.exit(0)
      const done = (text) => control.write(text)
      if (word === 'open') {
        const socket = connect(81, '${vip}', () => { sockets.push(socket); done('made') })
        socket.on('error', (error) => done(error.code))
        return
      }
      const socket = sockets[index]
      if (word === 'close') { socket.end(); socket.once('close', () => done('closed')); socket.resume(); return }
      const timer = setTimeout(() => done('silence'), 1000)
      socket.once('data', () => { clearTimeout(timer); done('alive') })
      socket.write('x')
    })).listen(9000, '${member}')`,
  )
  const more = `
    const { connect } = await import('node:net')
    const { tableExists } = await import(${file('kernel.ts')})
    const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
    let control
    for (;;) {
      control = connect(9000, '${member}')
      if (await new Promise((resolve) => { control.once('connect', () => resolve(true)); control.once('error', () => resolve(false)) })) break
      await pause(50)
    }
    const ask = (text) => new Promise((resolve) => { control.once('data', (data) => resolve(data.toString())); control.write(text) })
    const until = async (condition) => { for (let i = 0; i < 100 && !(await condition()); i++) await pause(50); return condition() }
    forwarding.hold(['${vip}'])
    const steps = []
    steps.push(await ask('open'), await ask('open'))
    steps.push(await until(() => forwarding.listeners()[0].connections === 2))
    // A full listener has no translation rule.
    const { execFileSync } = await import('node:child_process')
    await until(() => !execFileSync('nft', ['list', 'ruleset']).includes('ct timeout set "idle-'))
    steps.push(await ask('open'), forwarding.active('p', 'm'), await ask('close 1'))
    steps.push(await until(async () => (await ask('open')) === 'made'))
    await forwarding.apply({ ...checked.document, listeners: [] })
    steps.push(await ask('open'), await ask('alive 0'))
    await pause(2500)
    steps.push(await ask('alive 0'))
    steps.push(await until(() => !tableExists()))
    console.log(JSON.stringify(steps))
    await new Promise((resolve) => control.write('end', resolve))`
  const output = await hosts.script('a', forwarding({ listener: { maxConnections: 2, drainTimeout: '2s' }, more }))
  await client
  t.deepEqual(JSON.parse(output), [
    'made',
    'made',
    true,
    'ECONNREFUSED',
    2,
    'closed',
    true,
    'ECONNREFUSED',
    'alive',
    'ECONNRESET',
    true,
  ])
})

onHosts('without CAP_NET_ADMIN the listener reports the cause', async (t) => {
  const program = [process.execPath, '--disable-warning=ExperimentalWarning', '--input-type=module', '-e', forwarding()]
  const { output } = await t.context.hosts.in(
    'a',
    'setpriv',
    '--bounding-set',
    '-all',
    '--inh-caps',
    '-all',
    ...program,
  )
  t.regex(output, /forward: nat could not be applied: no permission .*run as root or give CAP_NET_ADMIN/)
})

/** For scripts that wait. */
const waiting = `
  const { execFileSync } = await import('node:child_process')
  const { readFileSync } = await import('node:fs')
  const { tableExists } = await import(${file('kernel.ts')})
  const setting = () => readFileSync('/proc/sys/net/ipv4/ip_forward', 'utf8').trim()
  const until = async (condition) => { for (let i = 0; i < 400 && !condition(); i++) await new Promise((resolve) => setTimeout(resolve, 20)); return condition() }`

onHosts('bug: a node whose rules were flushed routes no traffic until they are restored', async (t) => {
  const output = await t.context.hosts.script(
    'a',
    forwarding({
      more: `${waiting}
    execFileSync('/usr/sbin/nft', ['flush', 'ruleset'])
    // Makes restoring the rules fail. The mount affects only this process (ip netns exec).
    execFileSync('mount', ['--bind', '/dev/null', '/usr/sbin/nft'])
    const steps = [await until(() => setting() === '0')]
    execFileSync('umount', ['/usr/sbin/nft'])
    steps.push(await until(() => setting() === '1' && tableExists()))
    console.log(JSON.stringify(steps))`,
    }),
  )
  t.deepEqual(JSON.parse(output), [true, true])
})

onHosts(
  'bug: removing a VIP with its listener removes the rules and forwarding, despite open connections',
  async (t) => {
    const output = await t.context.hosts.script(
      'a',
      forwarding({
        listener: { drainTimeout: '0s' },
        more: `${waiting}
    const { serviceKey } = await import(${file('flow.ts')})
    const bytes = (...values) => Buffer.from(values).toString('latin1')
    const flow = { key: serviceKey('tcp', 81, Buffer.from([10, 77, 0, 100])) + bytes(200, 1, 10, 77, 0, 3), state: bytes(31, 64, 200, 1, 10, 77, 0, 3, 7, 7, 3, 3) }
    const steps = [new Conntrack().insert([flow], 3600, true)]
    forwarding.hold(['${vip}'])
    steps.push(await until(() => forwarding.listeners()[0].connections === 1))
    await forwarding.apply({ ...checked.document, listeners: [], vips: [] })
    forwarding.hold([])
    steps.push(await until(() => !tableExists() && setting() === '0'))
    console.log(JSON.stringify(steps))`,
      }),
    )
    t.deepEqual(JSON.parse(output), ['', true, true])
  },
)

onHosts("bug: a listener that would divert the node's own port gets an error and no rules", async (t) => {
  const { hosts } = t.context
  const ownPorts = [{ transport: 'TCP', address: vip, port: 8443 }]
  const more = 'console.log(forwarding.listeners()[0].error)'
  t.regex(await hosts.script('a', forwarding({ listener: { portEnd: 9000 }, ownPorts, more })), /:8443 conflicts/)
  t.notRegex((await hosts.in('a', 'nft', 'list', 'ruleset')).output, /dnat/)
  await hosts.script('a', forwarding({ listener: { portEnd: 8442 }, ownPorts }))
  t.regex((await hosts.in('a', 'nft', 'list', 'ruleset')).output, /dnat/)
})

onHosts('bug: a member that is added again has its current health, not that from before its removal', async (t) => {
  const more = `${waiting}
    const isUsed = () => execFileSync('nft', ['list', 'ruleset']).includes('${member}:8000')
    const steps = [isUsed()]
    health = 'down'
    forwarding.onHealthChanged('p')
    steps.push(await until(() => !isUsed()))
    await forwarding.apply({ ...checked.document, listeners: [], pools: [] })
    health = 'checking'
    await forwarding.apply(checked.document)
    console.log(JSON.stringify([...steps, isUsed()]))`
  t.deepEqual(JSON.parse(await t.context.hosts.script('a', forwarding({ more }))), [true, true, true])
})
