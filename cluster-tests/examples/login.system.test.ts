/** Whole logins through the example, against `oidc-provider`: by Haechi itself, and by the real oauth2-proxy. */
import test, { type ExecutionContext } from 'ava'
import { startTestProvider, testClient, type TestProvider } from '../../node/api/testing/provider.ts'
import type { Answer } from '../e2e/dev-cluster.ts'
import { HttpBrowser } from '../e2e/http-browser.ts'
import { accepts, startProgram, testWith } from '../interop/programs.ts'
import { allUp, startExample, until, type Seen } from './example.ts'

const wiki = 'http://127.29.31.1:8080'
const reports = 'http://127.29.31.2:8080'
const oauth2Proxy = process.env['HAECHI_OAUTH2_PROXY'] ?? 'oauth2-proxy'

const seenIn = ({ body }: Answer): Seen => JSON.parse(body) as Seen

async function startProvider(t: ExecutionContext): Promise<TestProvider> {
  const provider = await startTestProvider([`${wiki}/sso/callback`, `${reports}/oauth2/callback`])
  t.teardown(() => provider.close())
  provider.next = { sub: 'u1', claims: { preferred_username: 'kim', groups: ['staff', 'sales'] } }
  return provider
}

const optionsFor = ({ issuer }: TestProvider) => ({ changes: { 'http://localhost:9000': issuer }, members: ['app'] })

test.serial('login: OpenID Connect with claims, a public route and a logout', async (t) => {
  const provider = await startProvider(t)
  const example = await startExample(t, 'login', optionsFor(provider))
  const browser = new HttpBrowser()
  t.is((await browser.get(`${wiki}/page`, { accept: 'application/json' })).status, 401)
  const { target, headers } = seenIn(await browser.open(`${wiki}/page?a=1`))
  t.deepEqual(
    [target, headers['x-user'], headers['x-groups'], headers.cookie],
    ['/page?a=1', 'kim', 'staff,sales', undefined],
  )
  t.is((await browser.get(`${wiki}/admin`)).status, 403)
  t.is(seenIn(await browser.get(`${wiki}/public`, { 'x-user': 'forged' })).headers['x-user'], undefined)

  const logout = await browser.get(`${wiki}/sso/logout`)
  t.true(String(logout.headers['location']).startsWith(`${provider.issuer}/session/end?`))
  t.is((await browser.get(`${wiki}/page`)).status, 302)

  provider.next = { sub: 'u2', claims: { groups: ['guests'] } }
  t.is((await new HttpBrowser().open(wiki)).headers['x-haechi-error'], 'auth-forbidden')
  provider.next = undefined
  t.is((await new HttpBrowser().open(wiki)).headers['x-haechi-error'], 'auth-forbidden')
  for (const secret of [...provider.given, testClient.secret]) t.false(example.log().includes(secret))
})

test.serial('login: two workers share a rotating refresh token, which a logout revokes', async (t) => {
  const provider = await startTestProvider([`${wiki}/sso/callback`], { refreshAfterS: 2, fullIdTokens: true })
  t.teardown(() => provider.close())
  provider.next = { sub: 'u1', claims: { preferred_username: 'kim', groups: ['staff'] } }
  const example = await startExample(t, 'login', optionsFor(provider))
  const browser = new HttpBrowser()
  await browser.open(wiki)
  await until('two refreshes', async () => {
    const responses = await Promise.all(Array.from({ length: 4 }, () => browser.get(wiki, { accept: '*/*' })))
    for (const { status } of responses) t.is(status, 200)
    return provider.refreshes.length >= 2
  })
  t.deepEqual([...new Set(provider.refreshes)], ['ok'])
  await browser.get(`${wiki}/sso/logout`)
  await until('the grant is revoked', () => provider.revokedGrants > 0)
  for (const secret of provider.given) t.false(example.log().includes(secret))
})

testWith(oauth2Proxy)('login: forward auth with oauth2-proxy, which denies once it is gone', async (t) => {
  const provider = await startProvider(t)
  const program = startProgram(t, oauth2Proxy, [
    '--http-address=127.29.31.12:4180',
    '--reverse-proxy',
    '--set-xauthrequest',
    '--upstream=static://202',
    '--provider=oidc',
    `--oidc-issuer-url=${provider.issuer}`,
    `--client-id=${testClient.id}`,
    `--client-secret=${testClient.secret}`,
    `--redirect-url=${reports}/oauth2/callback`,
    '--scope=openid profile',
    '--prompt=login',
    '--code-challenge-method=S256',
    '--oidc-email-claim=sub',
    '--email-domain=*',
    `--cookie-secret=${'s'.repeat(32)}`,
    '--cookie-secure=false',
  ])
  await program.until('oauth2-proxy listens', () => accepts(4180, '127.29.31.12'))
  const example = await startExample(t, 'login', optionsFor(provider))
  await allUp(example)
  const browser = new HttpBrowser()
  const forged = { accept: 'application/json', 'x-auth-request-user': 'forged' }
  t.is((await browser.get(`${reports}/q1`, forged)).status, 401)
  t.is(example.seen.length, 0)

  const page = await browser.open(`${reports}/q1?a=1&b=2`)
  t.is(page.status, 200, page.body + program.output())
  t.like(seenIn(page), { target: '/q1?a=1&b=2', headers: { 'x-auth-request-groups': 'staff,sales' } })
  t.is(seenIn(await browser.get(`${reports}/q1`, forged)).headers['x-auth-request-user'], 'u1')

  await program.stop()
  t.is((await browser.get(`${reports}/q1`)).headers['x-haechi-error'], 'auth-unavailable')
  t.is(example.seen.length, 2)
})
