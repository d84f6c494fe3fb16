/**
 * Transparent listeners of `haechi run` in front of real nginx members. The cluster and NAT are in
 * ../examples/transparent.long.test.ts.
 */
import { once } from 'node:events'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { untilWith } from '../../testing/until.ts'
import { chooseTransport } from '../../node/traffic/proxy/transport/choose.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { createLab, openLab, repository, type Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { findProgram } from '../../testing/find-program.ts'
import { addClients, addressIn, clients, curl, ip, memberPorts, startMember } from './transparent/hosts.ts'
import { defaultWorkers } from '../lab/node-defaults.ts'

const impossible = await whyNoHosts('nft', 'ss', 'nginx', 'curl', 'openssl', 'setpriv')
const name = `transparent${process.pid}`
const [node, node6] = ['10.77.0.11', 'fd77::11']
const [routed, routed6, unrouted] = ['10.77.0.21', 'fd77::21', '10.77.0.22']
const udpPort = 8003
/** It needs three fragments. */
const datagramBytes = 4000
let lab: Lab
let certificates: string
let loggedAddresses: () => string[]

test.before(async () => {
  if (impossible !== '') return
  lab = await createLab({ name })
  await addClients(lab)
  await ip(lab.host('backend1'), `route add default via ${node}`, `route add default via ${node6}`)
  const echo = `const socket = require('dgram').createSocket('udp6', (_, from) =>
    socket.send(from.address.replace('::ffff:', '').padEnd(${datagramBytes}), from.port, from.address)).bind(${udpPort})`
  lab.host('backend1').spawn([process.execPath, '-e', echo])
  ;[loggedAddresses] = await Promise.all([startMember(lab, 'backend1'), startMember(lab, 'backend2')])
  certificates = join(lab.directory, 'listener-certificates')
  mkdirSync(certificates)
  for (const ending of ['crt', 'key'])
    copyFileSync(join(lab.directory, `backend1.${ending}`), join(certificates, `www.${ending}`))
  await until('the UDP member', async () => (await on('backend1', 'ss', '-Hlun')).includes(`:${udpPort}`))
})
test.after.always(async () => {
  if (impossible === '') await openLab({ name }).destroy()
})

const on = async (host: string, ...argv: string[]): Promise<string> => (await lab.host(host).exec(argv)).stdout
const until = untilWith({ timeoutMs: 30_000, everyMs: 50, retriesErrors: true })

const pool = (name: string, port: number, addresses: readonly string[], settings = {}): object => ({
  name,
  members: addresses.map((address, index) => ({ name: `m${index}`, address, port })),
  healthCheck: { type: 'none' },
  ...settings,
})
const listener = (name: string, port: number, pool: string, settings = {}): object => ({
  name,
  address: '::',
  port,
  pool,
  transparent: true,
  ...settings,
})

async function run(t: ExecutionContext, document: object, transport: string, prefix: readonly string[] = []) {
  const file = join(lab.directory, 'haechi.json')
  const write = (next: object): void => writeFileSync(file, JSON.stringify({ haechi: 1, ...next }))
  write(document)
  const options = [
    '--config',
    file,
    '--workers',
    String(defaultWorkers),
    '--transport',
    transport,
    '--metrics',
    '127.0.0.1:9100',
  ]
  options.push('--certificates', certificates)
  const child = lab
    .host('node1')
    .spawn([...prefix, process.execPath, join(repository, 'node/cli/main.ts'), 'run', ...options])
  let log = ''
  for (const stream of [child.stdout!, child.stderr!]) stream.on('data', (data: Buffer) => (log += data.toString()))
  const exit = once(child, 'exit')
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM')
    await exit
  }
  t.teardown(stop)
  const logs = (text: string): Promise<boolean> => waitFor(text, () => log.includes(text) || log, { timeoutMs: 30_000 })
  await logs('metrics and health on')
  t.regex(log, new RegExp(`reaches the kernel by ${transport}`))
  return {
    logs,
    stop,
    metrics: () => on('node1', 'curl', '-s', '--noproxy', '*', 'http://127.0.0.1:9100/metrics'),
    reload(next: object): void {
      write(next)
      child.kill('SIGHUP')
    },
  }
}

/** Sends `text` from a client address. @returns the first datagram, or everything until the connection ends */
function exchange(protocol: 'tcp' | 'udp', source: string, port: number, text: string): Promise<string> {
  const [family, host] = source.includes(':') ? [6, node6] : [4, node]
  const script = {
    tcp: `const socket = require('net').connect({ host: '${host}', port: ${port}, localAddress: '${source}' })
      socket.write(${JSON.stringify(text)}); socket.pipe(process.stdout)`,
    udp: `const socket = require('dgram').createSocket('udp${family}', (data) => { process.stdout.write(data); socket.close() })
      socket.bind(0, '${source}', () => socket.send('${text}', ${port}, '${host}'))`,
  }
  return on('client', process.execPath, '-e', script[protocol])
}

async function kernelState(): Promise<string> {
  const commands = [
    `${findProgram('nft')} list tables`,
    'ip -4 rule',
    'ip -6 rule',
    'ip route show table all type local',
  ]
  const lines = (await on('node1', 'sh', '-c', commands.join(';'))).split('\n')
  return lines.filter((line) => /haechi|26721/.test(line)).join('\n')
}

const everyProtocol = {
  pools: [
    pool('dual', memberPorts.http, [routed, routed6], { retries: 0 }),
    pool('four', memberPorts.http, [routed]),
    pool('retried', memberPorts.http, [], {
      members: [
        { name: 'closed', address: routed, port: 1 },
        { name: 'open', address: routed, port: memberPorts.http },
      ],
    }),
    pool('http2', memberPorts.http2, [routed], { protocol: 'http2' }),
    pool('tls', memberPorts.tls, [routed], { tls: { verify: false } }),
    pool('passthrough', memberPorts.tls, [routed]),
    pool('udp', udpPort, [routed, routed6]),
  ],
  listeners: [
    listener('dual', 80, 'dual'),
    listener('four', 81, 'four'),
    listener('opaque', 82, 'four', { transparent: false }),
    listener('http2', 83, 'http2'),
    listener('tls', 84, 'tls'),
    listener('passthrough', 85, 'passthrough', { protocol: 'tls-passthrough' }),
    listener('tcp', 86, 'dual', { protocol: 'tcp' }),
    listener('header', 87, 'dual', { proxyProtocol: 'accept', trustedSources: [clients.first] }),
    listener('retried', 88, 'retried'),
    listener('udp', 89, 'udp', { protocol: 'udp', udpResponses: 1 }),
    listener('https', 90, 'four', { protocol: 'https', tls: { certificates: ['www'] } }),
    listener('https-http2', 91, 'http2', { protocol: 'https', tls: { certificates: ['www'] } }),
  ],
}

for (const transport of ['net', 'io_uring'] as const) {
  const onTransport = skipIf(test.serial, impossible || chooseTransport(transport).reason)
  onTransport(`${transport}: members see the client's address with every protocol`, async (t) => {
    t.timeout(120_000)
    const haechi = await run(t, everyProtocol, transport)
    const url = (port: number): string => `${port === 85 ? 'https' : 'http'}://${node}:${port}/`
    for (const port of [80, 81, 83, 84, 85, 86, 88]) {
      for (const source of [clients.first, clients.second])
        t.is(addressIn(await curl(lab, source, url(port))), source, `port ${port}`)
    }
    for (const port of [80, 86])
      t.is(addressIn(await curl(lab, clients.six, `http://[${node6}]:${port}/`)), clients.six)
    for (const port of [90, 91]) {
      for (const version of ['--http1.1', '--http2']) {
        for (const source of [clients.first, clients.second])
          t.is(addressIn(await curl(lab, source, version, `https://${node}:${port}/`)), source, `${port} ${version}`)
      }
    }

    // A client keeps its member connection, and no other client gets it.
    t.is(addressIn(await curl(lab, clients.first, url(82))), node)
    for (const port of [81, 83]) {
      const [first = '', second] = (await curl(lab, clients.first, url(port), url(port))).split('\n')
      t.is(addressIn(first), clients.first)
      t.is(second, first)
    }
    t.is(addressIn(await curl(lab, clients.first, url(82))), node)

    const named = (source: string): Promise<string> =>
      exchange('tcp', clients.first, 87, `PROXY TCP4 ${source} ${node} 1234 87\r\nGET / HTTP/1.0\r\n\r\n`)
    t.regex(await named('203.0.113.7'), /\r\n\r\n203\.0\.113\.7 \d+\n$/)
    t.regex(await named('0.0.0.0'), /^HTTP\/1\.1 503 /)
    for (const source of [clients.first, clients.six])
      t.is(await exchange('udp', source, 89, 'hello'), source.padEnd(datagramBytes))

    t.is(await curl(lab, clients.six, '-o', '/dev/null', '-w', '%{http_code}', `http://[${node6}]:81/`), '503')
    t.regex(await haechi.metrics(), /^haechi_listener_transparent_unusable_sources_total\{.*listener="four".*\} 1$/m)
    t.deepEqual(loggedAddresses(), [node, clients.first, clients.second, clients.six, '203.0.113.7'].sort())

    t.is((await kernelState()).split('\n').length, 5)
    await haechi.stop()
    t.is(await kernelState(), '')
  })
}

const rootTest = skipIf(test.serial, impossible)

rootTest('a missing return path is reported, ejects no member, and the report ends with the remedy', async (t) => {
  t.timeout(120_000)
  const pools = [
    pool('web', memberPorts.http, [routed, unrouted], {
      connectTimeout: '200ms',
      healthCheck: { type: 'tcp', interval: '100ms', timeout: '600ms', rise: 1, fall: 3 },
      passiveHealth: { failures: 2 },
    }),
  ]
  const haechi = await run(t, { pools, listeners: [listener('web', 80, 'web')] }, 'net')
  const hasMetric = async (pattern: RegExp): Promise<boolean> => pattern.test(await haechi.metrics())
  const request = (): Promise<string> => curl(lab, clients.first, `http://${node}/`)
  await haechi.logs('member web/m1 is up')
  // An ejected member would get no third attempt.
  await until('three timeouts', async () => {
    await request()
    return hasMetric(/^haechi_listener_transparent_timeouts_total\{.*\} ([3-9]|\d\d+)$/m)
  })
  await until('the report', async () => {
    await request()
    return hasMetric(/^haechi_listener_return_path_missing\{.*\} 1$/m)
  })
  await haechi.logs('listener web: the return path is missing: web/m1 passed')
  t.true(await hasMetric(/^haechi_listener_up\{.*\} 1$/m))

  // Meanwhile, another program removes the rules.
  await on('node1', 'sh', '-c', `${findProgram('nft')} flush ruleset; ip rule del priority 100`)
  await ip(lab.host('backend2'), `route add default via ${node}`)
  await haechi.logs('have been restored')
  const logged = (): string => readFileSync(join(lab.directory, 'backend2.access'), 'utf8').split('\n')[0]!
  await until('the end of the report', async () => {
    await request()
    return logged() !== '' && hasMetric(/^haechi_listener_return_path_missing\{.*\} 0$/m)
  })
  t.is(logged(), clients.first)

  haechi.reload({ pools, listeners: [listener('web', 80, 'web', { transparent: false })] })
  await until('the removal of the rules', async () => (await kernelState()) === '')
})

rootTest('without capabilities, only the transparent listener is refused, with the reason', async (t) => {
  t.timeout(120_000)
  const document = {
    pools: [pool('web', memberPorts.http, [routed])],
    listeners: [listener('web', 8080, 'web'), listener('opaque', 8081, 'web', { transparent: false })],
  }
  const haechi = await run(t, document, 'net', ['setpriv', '--bounding-set=-net_admin,-net_raw'])
  await haechi.logs('listener web does not listen: transparent mode needs root or CAP_NET_ADMIN')
  t.notRegex(await on('node1', 'ss', '-Hltn'), /:8080\b/)
  t.is(addressIn(await curl(lab, clients.first, `http://${node}:8081/`)), node)
})
