/** Refused handshakes of openssl, curl and gtlsclient in the access log, and client certificates in its further fields. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { Backend, TestProxy, until } from '../../node/traffic/proxy/testing/proxy.ts'
import { authority, materialOf } from '../../node/traffic/proxy/testing/tls.ts'
import { testOnTransports, type Transport } from './haechi.ts'
import { gtlsclient } from './http3/gtlsclient.ts'
import { http3Needs } from './http3/site.ts'
import { scratchDirectory } from './programs.ts'

type Line = Readonly<Record<string, unknown>>

const [clients, strangers] = [await TestAuthority.create('clients'), await TestAuthority.create('strangers')]
const pairs = {
  good: await clients.issue('good', ['good.test'], { subject: '해치' }),
  revoked: await clients.issue('revoked', ['revoked.test']),
  expired: await clients.issue('expired', ['expired.test'], { days: -1 }),
  foreign: await strangers.issue('foreign', ['foreign.test']),
}
clients.revoke(pairs.revoked.serial)
const clientAuth = { mode: 'required', authority: 'clients' }

async function started(t: ExecutionContext, transport: Transport, tls: object, listener: object = {}) {
  const cwd = scratchDirectory(t)
  const accessLogPath = join(cwd, 'access.log')
  writeFileSync(join(cwd, 'ca.pem'), authority.pem)
  for (const { name, chain, key } of Object.values(pairs)) writeFileSync(join(cwd, `${name}.pem`), chain + key)
  const backend = await Backend.answering('hello')
  const proxy = await TestProxy.start(1, { accessLogPath, transport })
  t.teardown(async () => {
    await proxy.stop()
    await backend.close()
  })
  await proxy.proxy.setTlsMaterial(await materialOf({ authorities: [await clients.material()] }))
  const settings = { protocol: 'https', accessLog: {}, tls: { certificates: ['one'], ...tls }, ...listener }
  await proxy.apply(proxy.document([backend.port], { listener: settings }))
  const { port } = proxy
  const lines = (): Line[] =>
    (existsSync(accessLogPath) ? readFileSync(accessLogPath, 'utf8') : '')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Line)
  const run = (command: string): Promise<unknown> =>
    new Promise((resolve) => {
      const [program, ...args] = command.trim().split(' ')
      execFile(program!, args, { cwd, timeout: 60_000 }, resolve).stdin!.end()
    })
  return {
    proxy,
    cwd,
    lines,
    curl: (options: string, url = `https://one.test:${port}/`) =>
      run(`curl -q --noproxy * --resolve one.test:${port}:127.0.0.1 ${url} ${options}`),
    openssl: (options: string) => run(`openssl s_client -connect 127.0.0.1:${port} ${options}`),
    /** The one line that the client causes. */
    lineOf: async (client: () => Promise<unknown>): Promise<Line> => {
      const count = lines().length
      await client()
      await until(`a line for ${String(client)}`, () => lines().length > count)
      t.is(lines().length, count + 1)
      return lines().at(-1)!
    },
  }
}

testOnTransports(['curl', 'openssl'], 'each refused handshake has its address and cause', async (t, transport) => {
  const { proxy, curl, openssl, lineOf } = await started(t, transport, { clientAuth, strictSni: true })
  const [failed, certificate, name] = ['tls-handshake-failed', 'tls-certificate-refused', 'tls-name-refused']
  const named = '-servername one.test'
  const good = '--cacert ca.pem --cert good.pem'
  for (const [error, cause, client] of [
    [failed, 'no common TLS version', () => openssl(`${named} -tls1_1 -cipher DEFAULT@SECLEVEL=0`)],
    [failed, 'no common cipher suite', () => openssl(`${named} -tls1_2 -cipher AES128-SHA`)],
    [failed, 'no common ALPN protocol', () => openssl(`${named} -alpn imap`)],
    [failed, 'plain HTTP on a TLS port', () => curl('', `http://127.0.0.1:${proxy.port}/?token=a`)],
    [failed, 'not TLS', () => proxy.once('SSH-2.0-OpenSSH_9.2\r\n')],
    [failed, 'client rejected the server certificate', () => curl('--cacert foreign.pem')],
    [certificate, 'no client certificate', () => curl('--cacert ca.pem')],
    [certificate, 'no client certificate', () => openssl(`${named} -tls1_2`)],
    [certificate, 'client certificate revoked', () => curl('--cacert ca.pem --cert revoked.pem')],
    [certificate, 'client certificate revoked', () => openssl(`${named} -tls1_2 -cert revoked.pem`)],
    [certificate, 'client certificate expired', () => curl('--cacert ca.pem --cert expired.pem')],
    [certificate, 'client certificate of an unknown CA', () => curl('--cacert ca.pem --cert foreign.pem')],
    [name, 'no certificate for this name', () => openssl('-servername other.test')],
    [name, 'no server name', () => openssl('-noservername -cert good.pem')],
  ] as const)
    t.like(await lineOf(client), { listener: 'web', client: '127.0.0.1', protocol: 'tls', error, cause })
  t.like(await lineOf(() => openssl('-servername other.test')), { sni: 'other.test' })
  t.like(await lineOf(() => curl(good)), { status: 200, cause: undefined })
})

testOnTransports(['openssl'], 'clients that only connect, or only shake hands, get no line', async (t, transport) => {
  const { proxy, openssl, lines } = await started(t, transport, { handshakeTimeout: '1s' })
  const closed = async (act: (socket: ReturnType<typeof connect>) => unknown): Promise<unknown> => {
    const socket = connect(proxy.port, '127.0.0.1').resume()
    await once(socket, 'connect')
    act(socket.on('error', () => undefined))
    return new Promise((resolve) => socket.on('close', resolve))
  }
  await closed((socket) => socket.end())
  await closed((socket) => socket.resetAndDestroy())
  await closed((socket) => socket.end('\x16\x03\x01'))
  // A browser's spare connection is silent until the timeout.
  await closed(() => undefined)
  await openssl('-servername one.test')
  await closed((socket) => socket.write('\x16\x03\x01'))
  await proxy.stop()
  t.like(lines(), [{ error: 'tls-handshake-timeout', cause: 'timeout' }])
  t.is(lines().length, 1)
})

testOnTransports(
  [],
  'a client that keeps failing gets five lines, and a stop writes the count',
  async (t, transport) => {
    const { proxy, lines } = await started(t, transport, {})
    for (let count = 0; count < 30; count++) await proxy.once()
    await proxy.stop()
    t.deepEqual(
      lines().map(({ client, omitted }) => omitted ?? client),
      [...Array.from({ length: 5 }, () => '127.0.0.1'), 25],
    )
  },
)

testOnTransports(['curl'], 'requests and TCP sessions have the name of the certificate', async (t, transport) => {
  const fields = [{ name: 'user', value: '$client_cert_cn at $server_ip:$port' }]
  for (const protocol of ['https', 'tcp']) {
    const { proxy, curl, lineOf } = await started(t, transport, { clientAuth }, { protocol, accessLog: { fields } })
    t.like(await lineOf(() => curl('--cacert ca.pem --cert good.pem')), {
      fields: { user: `해치 at 127.0.0.1:${proxy.port}` },
    })
  }
})

testOnTransports(['gtlsclient', ...http3Needs], 'refused HTTP/3 handshakes are logged', async (t, transport) => {
  const accessLog = { fields: [{ name: 'user', value: '$client_cert_cn $tls_alpn' }] }
  const { proxy, cwd, lineOf } = await started(t, transport, { clientAuth }, { http3: true, accessLog })
  const as = (name?: string) => () => {
    const args = name === undefined ? [] : ['cert', 'key'].map((option) => `--${option}=${join(cwd, `${name}.pem`)}`)
    return gtlsclient('127.0.0.1', proxy.port, ['/'], { args, serverName: 'localhost' })
  }
  const refused = { client: '127.0.0.1', protocol: 'quic', error: 'tls-certificate-refused' }
  t.like(await lineOf(as()), { ...refused, cause: 'client certificate missing or not accepted' })
  t.like(await lineOf(as('revoked')), { ...refused, cause: 'client certificate revoked' })
  t.like(await lineOf(as('good')), { status: 200, fields: { user: '해치 h3' } })
})
