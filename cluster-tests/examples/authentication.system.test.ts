/** The example against its real counterparts: oidc-provider behind a private CA, htpasswd and openssl. */
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { SignJWT } from 'jose'
import { Provider } from 'oidc-provider'
import { sendRequest } from '../../node/base/http-client/request.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { findProgram } from '../../testing/find-program.ts'
import { startExample, until } from './example.ts'

const root = join(import.meta.dirname, '../..')
const issuer = 'https://127.29.3.21:9443'
const basic = (credentials: string) => ({ authorization: `Basic ${Buffer.from(credentials).toString('base64')}` })
const bearer = (token: string) => ({ authorization: `Bearer ${token}` })

function providerWithNewKey(alg: 'RS256' | 'ES256'): Provider {
  const { privateKey } =
    alg === 'RS256'
      ? generateKeyPairSync('rsa', { modulusLength: 2048 })
      : generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const client = { client_id: 'shop', client_secret: 'secret', id_token_signed_response_alg: alg }
  return new Provider(issuer, {
    clients: [{ ...client, grant_types: ['client_credentials'], redirect_uris: [], response_types: [] }],
    jwks: { keys: [privateKey.export({ format: 'jwk' })] } as never,
    ttl: { ClientCredentials: 600 },
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        getResourceServerInfo: () => ({ scope: 'orders read', accessTokenFormat: 'jwt', jwt: { sign: { alg } } }),
      },
    },
  })
}

async function startAuthority(t: ExecutionContext) {
  const ca = await TestAuthority.create('company')
  const { chain, key } = await ca.issue('login', ['127.29.3.21'])
  let handle = providerWithNewKey('RS256').callback()
  const server = createServer({ cert: chain, key }, (request, response) => void handle(request, response))
  await new Promise<void>((resolve) => server.listen(9443, '127.29.3.21', resolve))
  const directory = mkdtempSync(join(tmpdir(), 'haechi-authentication-'))
  writeFileSync(join(directory, 'company.ca.pem'), ca.pem)
  const stop = (): void => void server.close().closeAllConnections()
  t.teardown(() => {
    stop()
    rmSync(directory, { recursive: true })
  })
  const token = async (scope: string, resource = 'https://api.example.com'): Promise<string> => {
    const headers = { ...basic('shop:secret'), 'content-type': 'application/x-www-form-urlencoded' }
    const body = new URLSearchParams({ grant_type: 'client_credentials', scope, resource }).toString()
    const limits = { signal: new AbortController().signal, timeoutMs: 60_000, maxBytes: 65_536 }
    const response = await sendRequest(
      { url: issuer, ca: ca.pem },
      { path: '/token', method: 'POST', headers, body, ...limits },
    )
    return (JSON.parse(await response.text()) as { access_token: string }).access_token
  }
  return { directory, token, stop, rotate: () => void (handle = providerWithNewKey('ES256').callback()) }
}

test.serial('authentication: tokens of oidc-provider, key rotation, static keys, signed URLs, CORS', async (t) => {
  const authority = await startAuthority(t)
  const device = generateKeyPairSync('ed25519')
  const exampleKey = /MCow\S+/.exec(readFileSync(join(root, 'docs/examples/authentication.yaml'), 'utf8'))![0]
  const example = await startExample(t, 'authentication', {
    arguments: ['--certificates', authority.directory],
    changes: { [exampleKey]: device.publicKey.export({ type: 'spki', format: 'der' }).toString('base64') },
  })
  const get = (path: string, headers: Record<string, string> = {}) => example.request({ path, headers })

  const reader = await authority.token('read')
  await until('the keys are fetched', async () => (await get('/', bearer(reader))).status === 200)
  const allowed = await get('/', { ...bearer(reader), 'x-user': 'root' })
  t.like(allowed.seen?.headers, { 'x-user': 'shop', 'x-scope': 'read' })
  t.is((await get('/orders', bearer(reader))).status, 403)
  t.is((await get('/orders', bearer(await authority.token('read orders')))).status, 200)
  const other = await get('/', bearer(await authority.token('read', 'https://other.example.com')))
  t.regex(other.headers['www-authenticate']!, /invalid_token.*audience/)
  t.like(await get('/public', { 'x-user': 'root' }), { status: 200, seen: { headers: { 'x-user': undefined } } })

  authority.rotate()
  const [rotated, unused] = [await authority.token('read'), await authority.token('orders')]
  // Long before `jwksRefresh`. The first request may have used up the refetch of these ten seconds.
  await until('the new key is fetched', async () => (await get('/', bearer(rotated))).status === 200)
  t.is((await get('/', bearer(reader))).status, 401, 'the verdict of a withdrawn key is dropped')
  authority.stop()
  t.is((await get('/', bearer(unused))).status, 200)

  const token = () => new SignJWT().setExpirationTime('1h')
  const deviceToken = await token().setProtectedHeader({ alg: 'EdDSA', kid: 'fleet-1' }).sign(device.privateKey)
  t.is((await get('/telemetry', { 'x-device-token': deviceToken })).status, 200)
  const secret = Buffer.from('example-only-shared-secret-for-hs256')
  const session = await token().setProtectedHeader({ alg: 'HS256' }).sign(secret)
  t.is((await get('/app', { cookie: `a=b; session=${session}` })).status, 200)

  const staff = await get('/staff', basic('alice:correct horse'))
  t.like(staff.seen?.headers, { 'x-user': 'alice', authorization: undefined })
  t.is((await get('/staff', basic('monitor:example-only-password'))).status, 403)

  const argv = [join(root, 'node/cli/main.ts'), 'sign-url', '--key', 'current', 'http://127.29.3.1:8080/files/a b?v=1']
  const input = 'example-only-signing-secret-of-2027\n'
  const { pathname, search } = new URL(execFileSync(process.execPath, argv, { input, encoding: 'utf8' }))
  t.is((await get(pathname + search)).status, 200)
  t.is((await get(`/files/other${search}`)).status, 403)
  // The line of docs/filters/authentication.md.
  const line = /^ *(printf .*openssl dgst.*)$/m.exec(
    readFileSync(join(root, 'docs/filters/authentication.md'), 'utf8'),
  )![1]!
  const target = `/files/a.zip?expires=${Math.floor(Date.now() / 1000) + 3600}&key=previous`
  const env = { ...process.env, host: '127.29.3.1', target, secret: 'example-only-signing-secret-of-2026' }
  const signature = execFileSync('sh', ['-c', line], { env, encoding: 'utf8' }).trim()
  t.is((await get(`${target}&signature=${signature}`)).status, 200)

  const origin = 'https://pr-1.preview.example.com'
  const preflight = await example.request({
    method: 'OPTIONS',
    headers: { origin, 'access-control-request-method': 'DELETE' },
  })
  t.like(preflight, {
    status: 204,
    headers: { 'access-control-allow-origin': origin, 'access-control-max-age': '3600' },
  })
  t.notRegex(example.log(), /example-only|correct horse|eyJ/)
})

const hashTest = findProgram('htpasswd') === undefined ? test.serial.skip : test.serial
hashTest('authentication: the hashes of htpasswd and openssl passwd (needs htpasswd)', async (t) => {
  const password = 'pässword: longer than sixteen bytes'
  const run = (program: string, ...argv: string[]): string => execFileSync(program, argv, { encoding: 'utf8' }).trim()
  const hashes = [
    ...['-B', '-m', '-2', '-5', '-5 -r 2000'].map((flags) =>
      run('htpasswd', '-nb', ...flags.split(' '), 'u', password).slice(2),
    ),
    ...['-1', '-apr1', '-5', '-6'].map((flag) => run('openssl', 'passwd', flag, password)),
  ]
  const users = hashes.map((passwordHash, i) => JSON.stringify({ name: `üser${i}`, passwordHash, groups: ['admins'] }))
  const monitor = '{ name: monitor, password: example-only-password }'
  const example = await startExample(t, 'authentication', {
    changes: {
      [monitor]: users.join('\n        - ').replaceAll('$', '$$$$'),
      'authority: company': '',
      'access: { clientAuthority': '#',
    },
  })
  const statusOf = async (credentials: string): Promise<number> =>
    (await example.request({ path: '/staff', headers: basic(credentials) })).status
  for (const [i, hash] of hashes.entries()) {
    t.is(await statusOf(`üser${i}:${password}`), 200, hash)
    for (const wrong of [`${password}x`, '', 'x'.repeat(600)]) t.is(await statusOf(`üser${i}:${wrong}`), 401, hash)
    t.is(await statusOf(`nobody${i}:${password}`), 401)
  }
})
