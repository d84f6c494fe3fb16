/** What counts against an OpenID provider, and what its failures mean for users. */
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { textOf } from '../../../../messages/message.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { CookieJar } from '../testing/cookie-jar.ts'
import { documentOf, type Node, setUp, useClock } from '../testing/login-node.ts'

const expired = { status: 401, error: 'invalid_client', error_description: 'the secret has expired' }

/** authentik's response to a wrong secret, and also to a redirect URI that is not registered. */
const ambiguous = { status: 400, error: 'invalid_client', error_description: 'Client authentication failed' }

const entryOf = (node: Node) => node.service.dependencies().find(({ name }) => name === 'sso')!
const isFailing = (node: Node): boolean => entryOf(node).contact!.isFailing

/** Lets the service's time pass, ten seconds at each turn, until the condition holds. */
function useChecks(t: ExecutionContext, node: Node): (what: string, condition: () => boolean) => Promise<unknown> {
  let aheadMs = 0
  for (const clock of [performance, Date]) {
    const real = clock.now.bind(clock)
    const now = mock.method(clock, 'now', () => real() + aheadMs)
    t.teardown(() => now.mock.restore())
  }
  return async (what, condition) => {
    for (let turn = 0; !condition(); turn++) {
      if (turn === 5000) throw new Error(`${what} did not happen`)
      aheadMs += 10_000
      node.service.everySecond()
      await new Promise((resolve) => setTimeout(resolve, 1))
    }
  }
}

/** A condition that holds after this long. */
function after(minutes: number): () => boolean {
  const endEpochMs = Date.now() + minutes * 60_000
  return () => Date.now() >= endEpochMs
}

for (const refusal of [
  ambiguous,
  expired,
  { status: 401, error: 'unauthorized_client', error_description: 'Invalid client or Invalid client credentials' },
  { status: 401, error: 'access_denied', error_description: 'Unauthorized' },
]) {
  test.serial(
    `${refusal.error} (${refusal.error_description}) fails logins with 503, and sessions last for sessionLifetime`,
    async (t) => {
      const { provider, node, jar, logIn } = await setUp(t, { sessionLifetime: '1h' })
      const advance = useClock(t)
      provider.refreshTokens = 'rotating'
      await logIn()
      provider.refusal = refusal
      const other = new CookieJar()
      const page = await node.visit(other, provider.authorize((await node.visit(other, '/')).location))
      t.is(page.status, 503)
      t.notRegex(page.text, /cookies/)
      t.true(isFailing(node))
      t.true(textOf(entryOf(node).contact!.lastFailure!.cause).startsWith(refusal.error))
      t.deepEqual(entryOf(node).affects!(), { sites: ['app', 'wiki'], listeners: [] })
      advance(59)
      t.is(await node.status(jar, '/'), 200)
      advance(1)
      t.is(await node.status(jar, '/'), 503)
      provider.refusal = undefined
      advance(1)
      t.is(await node.status(jar, '/'), 200)
      t.false(isFailing(node))
    },
  )
}

test.serial('a user whom the provider has blocked loses the session, and that is no failure', async (t) => {
  const { provider, node, jar, logIn } = await setUp(t)
  const advance = useClock(t)
  provider.refreshTokens = 'rotating'
  await logIn()
  provider.refusal = { status: 401, error: 'access_denied', error_description: 'user is blocked' }
  advance(8)
  t.is(await node.status(jar, '/'), 302)
  t.is(entryOf(node).contact!.lastFailure, undefined)
})

test.serial('forged codes, forged errors and a wrong redirect URI do not count against the provider', async (t) => {
  const { provider, node, jar, begin } = await setUp(t)
  for (const forged of ['code=made-up', 'error=invalid_client', 'error=server_error']) {
    const page = await node.visit(jar, (await begin()).replace(/code=[^&]*/, forged))
    t.is(page.status, 401)
    t.notRegex(page.text, /accepts cookies/)
  }
  provider.refusal = { ...expired, error_description: 'The reply address does not match' }
  t.is(await node.status(jar, await begin()), 401)
  provider.refusal = { status: 500, error: 'server_error' }
  for (let i = 0; i < 3; i++) t.is(await node.status(jar, await begin()), 503)
  t.is(entryOf(node).contact!.lastFailure, undefined)
})

test.serial('bug: a provider gets no token request while nobody logs in', async (t) => {
  const { provider, node } = await setUp(t)
  await useChecks(t, node)('two hours', after(120))
  t.deepEqual([provider.tokenRequests, isFailing(node)], [0, false])
})

test.serial('bug: invalid_client for the redirect URI of a visitor’s own Host header is no failure', async (t) => {
  const { provider, node, logIn } = await setUp(t)
  provider.redirectUri = 'http://app/.haechi/callback'
  await logIn('/', {}, { host: 'wiki' })
  await useChecks(t, node)('ten minutes', after(10))
  t.deepEqual([provider.tokenRequests, entryOf(node).contact!.lastFailure], [2, undefined])
  t.is((await logIn()).status, 302)
})

test.serial('one login finds a wrong secret, checks repeat it every 4 hours, and logins never wait', async (t) => {
  const { provider, node, logIn } = await setUp(t)
  const passTimeUntil = useChecks(t, node)
  provider.refusal = ambiguous
  t.is((await logIn()).status, 503)
  await passTimeUntil('the failure', () => isFailing(node))
  await passTimeUntil('five hours', after(300))
  t.deepEqual([provider.refusals, isFailing(node)], [3, true])
  provider.refusal = undefined
  t.is((await logIn()).status, 302)
  t.false(isFailing(node))
})

test.serial('checks find a stopped provider, a token endpoint that failed a login, and their repair', async (t) => {
  const { provider, node, logIn } = await setUp(t)
  const passTimeUntil = useChecks(t, node)
  for (const fault of [{ refusal: ambiguous }, { refusal: { status: 502, error: 'bad' } }, { isDown: true }]) {
    Object.assign(provider, fault)
    if ('refusal' in fault) await logIn()
    await passTimeUntil('the failure', () => isFailing(node))
    Object.assign(provider, { refusal: undefined, isDown: false })
    await passTimeUntil('the repair', () => !isFailing(node))
  }
  t.truthy(entryOf(node).contact!.lastSuccessEpochMs)
})

test.serial('a provider that reads the code before the secret stays failing until the secret changes', async (t) => {
  const { provider, node, logIn } = await setUp(t, { clientSecret: 'the-old-secret' })
  provider.refusal = expired
  await logIn()
  provider.refusal = undefined
  const passTimeUntil = useChecks(t, node)
  await passTimeUntil('five hours', after(300))
  t.true(isFailing(node))
  node.configure(documentOf(provider.issuer, { clientSecret: 'the-new-secret' }))
  await until('the repair', () => (node.service.everySecond(), !isFailing(node)))
})
