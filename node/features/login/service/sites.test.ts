/** OIDC login that a site requires, alone and beside that of a route. */
import test, { type ExecutionContext } from 'ava'
import { CookieJar } from '../testing/cookie-jar.ts'
import { documentOf, Node, useClock } from '../testing/login-node.ts'
import { ScriptedProvider } from '../testing/scripted-provider.ts'

const auth = { provider: 'sso' }
const api = { headers: '' }

async function start(t: ExecutionContext, site: object, route: object = {}) {
  const provider = new ScriptedProvider()
  await provider.start()
  t.teardown(() => provider.close())
  const routes = [
    { name: 'old', hosts: ['app'], paths: ['/old'], rewrite: { prefix: '/', last: true } },
    { name: 'app', hosts: ['app', 'other'], pool: 'web', ...route },
  ]
  const node = new Node(t, {
    ...documentOf(provider.issuer, {}, { routes }),
    sites: [{ name: 'app', hosts: ['app'], ...site }],
  })
  const jar = new CookieJar()
  const logIn = async (target: string, claims: object = {}) =>
    node.visit(jar, await provider.authorize((await node.visit(jar, target)).location, claims))
  return { provider, node, jar, logIn }
}

test.serial('login and logout work on a site that refuses all paths but one', async (t) => {
  const { node, jar, logIn } = await start(t, {
    paths: [
      { path: '/', deny: true },
      { path: '/doc', except: ['deny'], auth },
    ],
  })
  await logIn('/doc')
  t.regex((await node.visit(jar, '/doc')).seen, /X-User: kim/)
  const { status, seen } = await node.visit(jar, '/', { host: 'other', headers: 'X-User: forged\r\n' })
  t.deepEqual([status, /forged|Cookie/.test(seen)], [200, false])
  await node.visit(jar, '/.haechi/logout')
  t.is(await node.status(jar, '/doc', api), 401)
})

test.serial('one provider on a site, a path and a route sets its header once, and all claims count', async (t) => {
  const paths = ['admins', 'staff'].map((group) => ({
    path: `/${group}`,
    auth: { ...auth, claims: [{ name: 'groups', values: [group] }] },
  }))
  const { node, jar, logIn } = await start(t, { auth, paths }, { auth })
  await logIn('/', { groups: ['staff'] })
  for (const target of ['/staff', '/old/staff'])
    t.deepEqual((await node.visit(jar, target)).seen.match(/X-User.*/g), ['X-User: kim'])
  t.is(await node.status(jar, '/admins'), 403)
})

test.serial('authExempt lifts only the authentication beside it', async (t) => {
  const exempt = (...authExempt: string[]) => ({ auth, access: { authExempt } })
  const { node, jar } = await start(t, exempt('10.0.0.1', '10.0.0.3'), exempt('10.0.0.2', '10.0.0.3'))
  for (const [from, status] of Object.entries({ '10.0.0.1': 401, '10.0.0.2': 401, '10.0.0.3': 200 }))
    t.is(await node.status(jar, '/', { ...api, from }), status)
})

test.serial('two providers each need a session, and both sessions are refreshed', async (t) => {
  const { provider, node, jar, logIn } = await start(t, { auth }, { auth: { provider: 'staff' } })
  const advance = useClock(t)
  provider.refreshTokens = 'rotating'
  await logIn('/')
  t.is(await node.status(jar, '/', api), 401)
  await logIn('/')
  for (const refreshes of [0, 2]) {
    const { seen, text } = await node.visit(jar, '/', api)
    t.deepEqual(seen.match(/X-User.*|Cookie/g), ['X-User: kim'])
    t.is(text.split('Set-Cookie').length - 1, refreshes)
    advance(8)
  }
})
