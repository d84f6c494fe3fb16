import { call, problemOf, test } from '../../api/testing/api.ts'

test('a purge needs an operator, is replicated, and is audited without its query', async (t) => {
  const { api, node, token } = t.context
  const body = { urls: ['https://Shop.test/a?signature=secret'], tags: ['one'] }
  const viewer = await token('viewer')
  t.is((await call(api, 'POST', '/cache/purge', { token: viewer, body })).status, 403)
  const purged = await call(api, 'POST', '/cache/purge', { token: await token('operator'), body })
  t.deepEqual(JSON.parse(purged.text), { purged: [node.selfId], pending: [], removed: { entries: 0, bytes: 0 } })
  const [record] = node.state().records('cache-purges').entries.values()
  t.like(JSON.parse(record!.value), { urls: ['shop.test/a?signature=secret'], tags: ['one'] })
  const { text } = await call(api, 'GET', '/audit', { token: await token('administrator') })
  t.regex(text, /cache\.purge/)
  t.notRegex(text, /signature/)
  t.like(JSON.parse((await call(api, 'GET', '/cache', { token: viewer })).text), {
    nodes: [{ node: node.selfId, maxBytes: 0 }],
  })
})

test('an invalid purge names its field', async (t) => {
  const { api, token } = t.context
  const operator = await token('operator')
  const cases: [object, string][] = [
    [{}, '/all'],
    [{ all: true, tags: ['a'] }, '/all'],
    [{ urls: ['/a'] }, '/urls/0'],
    [{ prefixes: ['http://a/', 'http://user@a/'] }, '/prefixes/1'],
    [{ urls: ['http://a/한'] }, '/urls/0'],
    [{ urls: ['http://a/*', 'http://a/*.css'] }, '/urls/1'],
    [{ prefixes: ['http://a/*/images/'] }, '/prefixes/0'],
    [{ urls: ['http://*.a/*'] }, '/urls/0'],
    [{ tags: ['a b'] }, '/tags/0'],
  ]
  for (const [body, field] of cases) {
    const problem = problemOf(
      t,
      await call(api, 'POST', '/cache/purge', { token: operator, body }),
      400,
      'invalid-request',
    )
    t.like(problem, { problems: [{ field }] })
  }
})

test('bug: a URL or prefix that ends with * purges all URLs that begin with it', async (t) => {
  const { api, node, token } = t.context
  const urls = ['https://shop.test/*', 'https://blog.test*', 'https://api.test/a?fields=*&page=1']
  const body = { urls, prefixes: ['https://cdn.test/images/**'] }
  t.is((await call(api, 'POST', '/cache/purge', { token: await token('operator'), body })).status, 200)
  const [record] = node.state().records('cache-purges').entries.values()
  t.deepEqual(JSON.parse(record!.value), {
    all: false,
    urls: ['api.test/a?fields=*&page=1'],
    prefixes: ['cdn.test/images/', 'shop.test/', 'blog.test/'],
    tags: [],
  })
  const { text } = await call(api, 'GET', '/audit', { token: await token('administrator') })
  t.regex(text, /images\/\* https:\/\/shop.test\/\* /)
})
