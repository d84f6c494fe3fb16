/**
 * The program of `tcp-keepalive.system.test.ts`. It needs a network namespace of its own, in which it lets one client address
 * and one member address vanish. It ends with an error if a connection outlives its peer, or does not outlive the
 * probes.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { connect as connectHttp2 } from 'node:http2'
import { connect, createServer } from 'node:net'
import { Client, TestProxy, until } from '../../node/traffic/proxy/testing/proxy.ts'
import { findProgram } from '../../testing/find-program.ts'

const [front, client, member, lostClient, lostMember] = [1, 2, 3, 50, 60].map((host) => `192.0.2.${host}`) as [
  string,
  string,
  string,
  string,
  string,
]
const run = (program: string, words: string, input = ''): string =>
  execFileSync(findProgram(program)!, words.split(' '), { input, encoding: 'utf8' })

assert.equal(run('ip', '-o address'), '', 'this is not a new network namespace')
run('ip', 'link set lo up')
for (const address of [front, client, member, lostClient, lostMember]) run('ip', `address add ${address}/32 dev lo`)

/** The names of the cases whose connection a member has open. */
const open = new Set<string>()
createServer((socket) => {
  socket.on('error', () => undefined)
  socket.once('data', (data) => {
    const name = /\/([a-z0-9-]+)/.exec(data.toString())![1]!
    open.add(name)
    socket.on('close', () => open.delete(name))
    if (name === 'events') socket.write('HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: 1\n\n')
    if (name === 'upgrade') socket.write('HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: chat\r\n\r\n')
  })
}).listen(9000, '0.0.0.0')

const quick = { idle: '1s', interval: '1s', count: 2 }
const proxy = await TestProxy.start()
const pool = (name: string, address: string): object => ({
  name,
  members: [{ name: 'm', address, port: 9000 }],
  healthCheck: { type: 'none' },
  serverIdleTimeout: '1h',
  tcpKeepalive: quick,
})
const listener = (port: number, more: object): object => ({
  name: `l${port}`,
  address: front,
  port,
  protocol: 'tcp',
  pool: 'stays',
  ...more,
})
const apply = (first: object | undefined, second: object): Promise<unknown> =>
  proxy.apply({
    haechi: 1,
    pools: [pool('stays', member), pool('vanishes', lostMember)],
    listeners: [
      listener(81, { tcpKeepalive: first }),
      listener(82, { tcpKeepalive: second }),
      listener(83, { protocol: 'http', http2: { cleartext: true }, tcpKeepalive: quick }),
      listener(84, { pool: 'vanishes' }),
      listener(85, { pool: 'vanishes', transparent: true }),
      listener(86, { pool: 'vanishes', protocol: 'http' }),
    ],
  })
async function ask(name: string, port: number, from: string, fields = ''): Promise<Client> {
  const one = new Client(port, front, from)
  one.send(`GET /${name} HTTP/1.1\r\nHost: a\r\n${fields}\r\n`)
  await until(`the member has ${name}`, () => open.has(name))
  return one
}
const timerOf = ({ socket }: Client): string => run('ss', `-Htno src ${front} dport = :${socket.localPort}`)
const listening = (): string[] =>
  run('ss', `-Htlne src ${front}`)
    .match(/ino:\d+/g)!
    .toSorted()

await apply(undefined, quick)
assert.match(timerOf(await ask('default', 81, client)), /timer:\(keepalive,\d+sec/)
const sockets = listening()
await apply(quick, { enabled: false })
assert.deepEqual(listening(), sockets, 'the listening sockets have been replaced')
assert.doesNotMatch(timerOf(await ask('off', 82, lostClient)), /keepalive/)

await ask('alive', 81, client)
await ask('tcp', 81, lostClient)
await ask('slow', 83, lostClient)
await (await ask('events', 83, lostClient)).gets('data: 1')
await (await ask('upgrade', 83, lostClient, 'Connection: upgrade\r\nUpgrade: chat\r\n')).gets('101')
const createConnection = () => connect({ host: front, port: 83, localAddress: lostClient })
connectHttp2(`http://${front}`, { createConnection }).request({ ':path': '/http2' }).end()
await until('the member has http2', () => open.has('http2'))
const tunnels = [await ask('member', 84, client), await ask('transparent', 85, client)]
const request = await ask('request', 86, client)

await until('all data is acknowledged', () => !run('ss', '-Htno').includes('timer:(on'))
const lost = `{ ${lostClient}, ${lostMember} }`
const rules = `type filter hook input priority 0; ip saddr ${lost} drop; ip daddr ${lost} drop;`
run('nft', '-f -', `table ip vanish { chain input { ${rules} }; }\n`)

for (const name of ['tcp', 'slow', 'events', 'upgrade', 'http2'])
  await until(`the vanished client of ${name} is given up`, () => !open.has(name))
for (const one of tunnels) await one.ends()
await request.gets('HTTP/1.1 502')
for (const name of ['default', 'off', 'alive']) assert.ok(open.has(name), `${name} was closed`)
await proxy.stop()
process.exit(0)
