/** A session counts on a route that a rewrite selects, although the first route has removed its cookie. */
import test from 'ava'
import { setUp, useClock } from '../testing/login-node.ts'

const auth = { provider: 'sso' }
const api = { headers: '' }

for (const [what, first] of Object.entries({ 'an open': {}, 'a guarded': { auth } })) {
  test.serial(`after rewrite.last on ${what} route, a session is accepted and is refreshed once`, async (t) => {
    const routes = [
      { name: 'old', paths: ['/old'], rewrite: { prefix: '/new', last: true }, ...first },
      { name: 'app', pool: 'web', auth },
    ]
    const { provider, node, jar, logIn } = await setUp(t, {}, { routes })
    const advance = useClock(t)
    provider.refreshTokens = 'rotating'
    t.is(await node.status(jar, '/old', api), 401)
    await logIn('/doc')
    for (const refreshes of [0, 1]) {
      const { seen, text } = await node.visit(jar, '/old', api)
      t.regex(seen, /^GET \/new .*X-User: kim\r\n/s)
      t.notRegex(seen, /Cookie/)
      t.deepEqual([provider.tokenRequests - 1, text.split('Set-Cookie').length - 1], [refreshes, refreshes])
      advance(8)
    }
  })
}

test.serial(
  'a login returns to the URL that the browser asked for, although rules change its path and host',
  async (t) => {
    const rules = [{ setPath: { value: '/v2$raw_path' } }, { setHeader: { name: 'Host', value: 'inner' } }]
    const routes = [
      { name: 'old', paths: ['/v2/old'], rules: [{ setPath: { value: '/new' }, next: 'reroute' }] },
      { name: 'app', pool: 'web', auth },
    ]
    const { node, jar, logIn } = await setUp(t, {}, { rules, routes })
    t.is((await logIn('/doc?a')).location, 'http://app/doc?a')
    t.regex((await node.visit(jar, '/old', api)).seen, /^GET \/new .*Host: inner.*X-User: kim\r\n/s)
    t.is(await node.status(jar, '/doc', { ...api, host: 'wiki' }), 401)
  },
)

test.serial('response rules neither remove the cookies of a login nor let a shared cache store them', async (t) => {
  const responseRules = [{ removeHeader: 'Set-Cookie' }, { setHeader: { name: 'Cache-Control', value: 'max-age=60' } }]
  const { provider, node, jar, logIn } = await setUp(
    t,
    {},
    { responseRules, routes: [{ name: 'app', pool: 'web', auth }] },
  )
  const advance = useClock(t)
  provider.refreshTokens = 'rotating'
  t.deepEqual((await logIn('/doc')).text.match(/Cache-Control: .*/g), ['Cache-Control: no-store'])
  advance(8)
  t.regex((await node.visit(jar, '/doc', api)).text, /Set-Cookie: .*Cache-Control: private/s)
})
