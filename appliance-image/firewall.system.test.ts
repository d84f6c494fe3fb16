/**
 * Tests the firewall with real packets between network namespaces. systemd manages the cgroups, so a socket mark
 * replaces haechi.slice here: both exist only on full sockets. cluster-tests/image tests the cgroup in a booted image.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { Hosts, run, until, whyNoHosts } from '../vip/testing/hosts.ts'
import { skipIf } from '../vip/testing/prerequisites.ts'

const rules = readFileSync(fileURLToPath(new URL('./root/usr/share/haechi/firewall.nft', import.meta.url)), 'utf8')
const group = 'socket cgroupv2 level 1 "haechi.slice"'

/** 8000 and 8053 are Haechi's, 9000 and 9053 another program's, 22 is sshd's. */
const server = `
  import { createSocket } from 'node:dgram'
  import { createServer } from 'node:net'
  import koffi from 'koffi'
  const setOption = koffi.load(null).func('int setsockopt(int fd, int level, int name, void *value, uint32_t length)')
  const mark = ({ fd }) => { if (setOption(fd, 1, 36, Buffer.from([1, 0, 0, 0]), 4) !== 0) throw new Error('SO_MARK') }
  for (const port of [8000, 9000, 22]) {
    // The server closes first, so that the TIME_WAIT socket is on its side.
    const server = createServer((socket) => socket.on('error', () => undefined).end('hello'))
    await new Promise((done) => server.listen(port, '::', done))
    if (port === 8000) mark(server._handle)
  }
  for (const port of [8053, 9053]) {
    const socket = createSocket('udp4', (data, { address, port }) => socket.send(data, port, address))
    await new Promise((done) => socket.bind(port, done))
    if (port === 8053) mark(Object.getOwnPropertySymbols(socket).map((key) => socket[key]?.handle).find(Boolean))
  }
  console.log('ready')
  process.stdin.on('end', () => process.exit()).resume()
`

/**
 * A client program for `attempts`, a JavaScript object. Each result is `open`, `refused`, or `silent` after a timeout
 * of one second (eight for ports that should be open).
 */
const client = (attempts: string): string => `
  import { createSocket } from 'node:dgram'
  import { connect } from 'node:net'
  const tcp = (port, { host = '10.77.0.1', localPort, ms = 1000 } = {}) => new Promise((done) => {
    const socket = connect({ host, port, localPort })
    const timer = setTimeout(() => { socket.destroy(); done('silent') }, ms)
    let heard = false
    socket.on('data', () => { heard = true }).on('error', ({ code }) => { clearTimeout(timer); done(code === 'ECONNREFUSED' ? 'refused' : code) })
    socket.on('close', () => { clearTimeout(timer); if (heard) done('open') })
  })
  const udp = (port, ms = 1000) => new Promise((done) => {
    const socket = createSocket('udp4')
    const timer = setTimeout(() => { socket.close(); done('silent') }, ms)
    socket.on('message', () => { clearTimeout(timer); socket.close(); done('open') })
    socket.send('x', port, '10.77.0.1')
  })
  const patient = { ms: 8000 }
  console.log(JSON.stringify(${attempts}))
`

const onHosts = skipIf(test, await whyNoHosts('nft'))

onHosts('the firewall opens only the ports that Haechi listens on', async (t) => {
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  const inside = ['ip', 'netns', 'exec', hosts.namespace('a')]
  t.is(rules.split(group).length, 3)
  const marked = rules.replaceAll(group, 'socket mark 1')
  // Load the rules twice, because a reload must work too.
  for (let time = 0; time < 2; time++)
    t.deepEqual(await run([...inside, 'nft', '-f', '-'], marked), { code: 0, output: '' })

  const listening = spawn(inside[0]!, [...inside.slice(1), process.execPath, '--input-type=module', '-e', server], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  t.teardown(() => listening.kill('SIGKILL'))
  await once(listening.stdout, 'data')
  const found = JSON.parse(
    await hosts.script(
      'client',
      client(`{
    own: await tcp(8000, { ...patient, localPort: 40000 }),
    again: await tcp(8000, { ...patient, localPort: 40000 }),
    own6: await tcp(8000, { ...patient, host: 'fd77::1' }),
    datagram: await udp(8053, 8000),
    other: await tcp(9000), other6: await tcp(9000, { host: 'fd77::1' }), otherDatagram: await udp(9053), nobody: await tcp(9999), ssh: await tcp(22),
  }`),
    ),
  ) as unknown
  t.deepEqual(found, {
    own: 'open',
    again: 'open',
    own6: 'open',
    datagram: 'open',
    other: 'silent',
    other6: 'silent',
    otherDatagram: 'silent',
    nobody: 'silent',
    ssh: 'silent',
  })
  for (const address of ['10.77.0.1', 'fd77::1'])
    await until(`an answer to a ping from ${address}`, () => hosts.answers(address, true))

  // As ssh.service does when it starts.
  t.is((await run([...inside, 'nft', 'add', 'element', 'inet', 'haechi-firewall', 'open-tcp', '{ 22 }'])).code, 0)
  t.deepEqual(JSON.parse(await hosts.script('client', client('{ ssh: await tcp(22, patient) }'))), { ssh: 'open' })
  listening.stdin.end()
})
