/** Every kind of check sees its server come and go, and the HTTP one judges status, body and time. */
import { createSocket } from 'node:dgram'
import { createServer as createHttpServer } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { createServer as createTlsServer } from 'node:tls'
import test from 'ava'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { untilWith } from '../../testing/until.ts'
import { startExample } from './example.ts'

const until = untilWith({ everyMs: 10, timeoutMs: 30_000 })

const listening = (server: Server, port: number, address: string): Promise<void> =>
  new Promise((resolve) => server.listen(port, address, resolve))

test('health-checks: http, https, tls, tcp, udp and script checks follow their servers down and up', async (t) => {
  t.timeout(180_000)
  let redisAnswer = '+PONG\r\n'
  let dnsAnswer = 'pong'
  let state = 'ok'
  const seen: { path: string; probe: unknown; host: unknown }[] = []
  const good = { status: 200, body: '"target":"/healthz"', delayMs: 0 }
  const health = { web1: good, web2: good }
  const web = (member: 'web1' | 'web2') =>
    createHttpServer((request, response) => {
      const { headers, url = '' } = request
      if (url !== '/healthz') return void response.end(member)
      seen.push({ path: url, probe: headers['x-probe'], host: headers.host })
      const { status, body, delayMs } = health[member]
      response.statusCode = status
      setTimeout(() => response.end(`{${body}}`), delayMs)
    })
  const site = await (await TestAuthority.create('sites')).issue('site', ['secure.example.com'])
  const certificate = { cert: site.chain, key: site.key }
  const [web1, web2, own] = [web('web1'), web('web2'), createServer((socket) => socket.end())]
  const secure = createHttpsServer(certificate, (_request, response) => response.end(JSON.stringify({ state })))
  const directory = createTlsServer(certificate, (socket) => socket.on('error', () => socket.destroy()))
  const redis = createServer((socket) =>
    socket.on('error', () => socket.destroy()).on('data', () => socket.end(redisAnswer)),
  )
  const dns = createSocket('udp4')
  dns.on('message', (_message, from) => dns.send(dnsAnswer, from.port, from.address))
  t.teardown(() => {
    for (const server of [web1, web2, secure]) server.closeAllConnections()
    for (const server of [web1, web2, own, secure, directory, redis]) server.close()
    dns.close()
  })
  await Promise.all([
    listening(web1, 9001, '127.11.0.11'),
    listening(web2, 9001, '127.11.0.12'),
    listening(secure, 9443, '127.11.0.13'),
    listening(redis, 6379, '127.11.0.14'),
    listening(own, 9003, '127.11.0.16'),
    listening(directory, 6360, '127.11.0.17'),
    new Promise<void>((resolve) => dns.bind(5353, '127.11.0.15', resolve)),
  ])
  const example = await startExample(t, 'health-checks', {
    members: false,
    arguments: ['--checks', join(import.meta.dirname, '../../docs/examples/checks')],
  })
  const become = async (state: 'up' | 'down', members: readonly string[], from: number): Promise<void> => {
    for (const member of members)
      await until(
        `${member} is ${state}`,
        () => example.log().includes(`member ${member} is ${state}`, from),
        example.log,
      )
  }
  await become(
    'up',
    ['web/web1', 'web/web2', 'secure/secure1', 'redis/redis1', 'dns/dns1', 'own/own1', 'directory/ldap1'],
    0,
  )
  t.deepEqual(seen[0], { path: '/healthz', probe: 'haechi', host: 'www.example.com' })
  t.is((await example.request({ path: '/x' })).status, 200)

  let since = example.log().length
  redisAnswer = '-LOADING\r\n'
  dnsAnswer = 'no'
  own.close()
  directory.close()
  state = 'stopping'
  health.web1 = { ...good, body: '"target":"/login"' }
  await become('down', ['web/web1', 'secure/secure1', 'redis/redis1', 'dns/dns1', 'own/own1', 'directory/ldap1'], since)
  for (let i = 0; i < 4; i++) t.is((await example.request()).text, 'web2')

  since = example.log().length
  redisAnswer = '+PONG\r\n'
  // 401 is an accepted status, but a correct response that arrives late fails the check.
  health.web1 = { ...good, status: 401 }
  health.web2 = { ...good, delayMs: 1200 }
  await become('up', ['web/web1', 'redis/redis1'], since)
  await become('down', ['web/web2'], since)
  t.regex(example.log().slice(since), /slower than 900 ms/)
  for (let i = 0; i < 4; i++) t.is((await example.request()).text, 'web1')

  since = example.log().length
  health.web1 = { ...good, status: 302 }
  health.web2 = good
  await become('down', ['web/web1'], since)
  await become('up', ['web/web2'], since)
})
