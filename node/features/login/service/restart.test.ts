/** Callbacks without the cookie of their login: the login starts again, or ends on a page with a link. */
import test from 'ava'
import { CookieJar } from '../testing/cookie-jar.ts'
import { documentOf, Node, sessionName, setUp, useClock } from '../testing/login-node.ts'

const parameter = (url: string, name: string): string => new URL(url, 'http://app').searchParams.get(name)!
const linkOf = (text: string): string | undefined => /<a href="([^"]*)">/.exec(text)?.[1]

test.serial('a login that took too long starts again with new secrets, and ends at its page', async (t) => {
  const { provider, node, jar } = await setUp(t)
  const advance = useClock(t)
  let { location } = await node.visit(jar, '/doc?a=1')
  for (let round = 0; round < 2; round++) {
    advance(16)
    jar.cookies.clear()
    const again = (await node.visit(jar, provider.authorize(location))).location
    for (const name of ['state', 'nonce', 'code_challenge']) t.not(parameter(again, name), parameter(location, name))
    location = again
  }
  t.is(provider.tokenRequests, 0)
  t.is((await node.visit(jar, provider.authorize(location))).location, 'http://app/doc?a=1')
  t.deepEqual([...jar.cookies.keys()], [sessionName])
})

test('each of 30 tabs ends at its own page', async (t) => {
  const { provider, node, jar, begin } = await setUp(t)
  const callbacks: string[] = []
  for (let tab = 0; tab < 30; tab++) callbacks.push(await begin(`/${tab}`))
  callbacks[0] = provider.authorize((await node.visit(jar, callbacks[0]!)).location)
  for (const [tab, callback] of callbacks.entries())
    t.is((await node.visit(jar, callback)).location, `http://app/${tab}`)
})

test('a browser that refuses cookies gets a page with a link after one more try', async (t) => {
  const { provider, node, begin } = await setUp(t)
  const again = await node.visit(new CookieJar(), await begin('//other.example/"><b>?a&b'))
  const { status, text } = await node.visit(new CookieJar(), provider.authorize(again.location))
  t.is(status, 401)
  t.regex(text, /X-Haechi-Error: auth-required\r\n.*WWW-Authenticate: Cookie/s)
  t.is(linkOf(text), 'http://app//other.example/&#34;&#62;&#60;b&#62;?a&#38;b')
})

test('a login page that has expired at the provider starts the login again, at most three times', async (t) => {
  const { provider, node, jar } = await setUp(t)
  let reply = await node.visit(jar, '/doc')
  const statuses: number[] = []
  for (let round = 0; round < 4; round++) {
    const error = 'error=temporarily_unavailable&error_description=authentication_expired'
    reply = await node.visit(jar, provider.authorize(reply.location).replace(/code=[^&]+/, error))
    statuses.push(reply.status)
  }
  t.deepEqual([statuses, linkOf(reply.text), jar.header], [[302, 302, 302, 401], 'http://app/doc', ''])
})

test('a changed state, a cancelled login and a request that is no navigation start nothing', async (t) => {
  const { provider, node, jar, begin } = await setUp(t)
  const [callback, other] = [await begin('/doc'), await begin('/other')]
  const [id] = parameter(callback, 'state').split('.')
  const [, note] = parameter(other, 'state').split('.')
  for (const state of [`${id}.${note}`, `${id}.`, `${id}.https://other.example/`, '']) {
    const { status, text } = await node.visit(jar, callback.replace(/state=.*/, `state=${state}`))
    t.deepEqual([status, linkOf(text)], [401, 'http://app/'])
  }
  const cancelled = await node.visit(new CookieJar(), callback.replace(/code=[^&]+/, 'error=access_denied'))
  t.deepEqual([cancelled.status, linkOf(cancelled.text)], [403, 'http://app/doc'])
  t.is(await node.status(new CookieJar(), callback, { headers: '' }), 401)
  t.is(provider.tokenRequests, 0)
})

test('a login starts again at its own provider, on a node that has not read the metadata yet', async (t) => {
  const { provider, begin } = await setUp(t)
  const other = new Node(t, documentOf(provider.issuer))
  const jar = new CookieJar()
  const again = await other.visit(jar, await begin('/staff/list'))
  t.is((await other.visit(jar, provider.authorize(again.location))).location, 'http://app/staff/list')
  t.deepEqual([...jar.cookies.keys()], ['haechi-oidc.staff'])
})

test.serial('a long target keeps the state within 500 characters, and stays in the cookie', async (t) => {
  const { provider, node, jar, begin } = await setUp(t)
  t.true(parameter(await begin(`/${'p'.repeat(319)}`), 'state').length <= 500)
  const target = `/search?${'q'.repeat(1500)}`
  const begun = await node.visit(jar, target)
  t.regex(begun.text, /Max-Age=86400/)
  useClock(t)(20)
  for (const [browser, expected] of [
    [jar, target],
    [new CookieJar(), '/search'],
  ] as const) {
    const again = await node.visit(browser, provider.authorize(begun.location))
    t.is((await node.visit(browser, provider.authorize(again.location))).location, `http://app${expected}`)
  }
})

test("the listener's own error page replaces that of a failed login", async (t) => {
  const { node, jar } = await setUp(t, {}, { errorPages: [{ statuses: [401], body: 'Ask the help desk.' }] })
  t.regex((await node.visit(jar, '/.haechi/callback')).text, /^HTTP\/1.1 401 .*Ask the help desk\.$/s)
})
