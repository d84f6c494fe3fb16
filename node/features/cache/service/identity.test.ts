/** What rewrites and authentication add to a request. cluster-tests/pairs has the filters that need services. */
import test from 'ava'
import { bodyOf, fresh, Site } from '../testing/site.ts'

function siteWith(rewrite: object, key: object): Site {
  return new Site({ cache: { key }, routes: [{ name: 'own', paths: ['/own'], pool: 'web', rewrite }] })
}

for (const last of [false, true]) {
  for (const key of [{ query: ['page'] }, { ignoreQuery: ['tenant'] }]) {
    test(`a parameter from a rewrite (last: ${last}) is forwarded and keyed, despite ${JSON.stringify(key)}`, async (t) => {
      const site = siteWith({ target: '/list?tenant=${cookie.id}&$query', last }, key)
      for (const tenant of ['a', 'b']) {
        site.send('/own?page=2', `Cookie: id=${tenant}`)
        t.is(site.respond([fresh], tenant).split(' ')[1], `/list?tenant=${tenant}&page=2`)
      }
      t.is(bodyOf(site.send('/own?page=2', 'Cookie: id=a')), 'a')
      t.false(site.hits('/list?page=2'))
      await site.purge({ urls: [`shop.test/${last ? 'list' : 'own'}?page=2`] })
      t.false(site.hits('/own?page=2', 'Cookie: id=a'))
    })
  }

  test(`a parameter from a rewrite (last: ${last}) stays if the client sends the same one`, (t) => {
    const site = siteWith({ target: '/list?scope=public', last }, { query: [] })
    site.send('/own?scope=public')
    t.regex(site.respond([fresh]), /^GET \/list\?scope=public /)
  })

  test(`after a rewrite of the path alone (last: ${last}), key.query removes other parameters`, (t) => {
    const site = siteWith({ prefix: '/list', last }, { query: ['page'] })
    site.send('/own?page=2&x=1')
    t.regex(site.respond([fresh]), /^GET \/list\?page=2 /)
    t.true(site.hits('/own?page=2&x=2'))
  })
}

test('concurrent misses of two tenants are not collapsed', (t) => {
  const site = siteWith({ target: '/list?tenant=${cookie.id}', last: true }, { query: [] })
  for (const tenant of ['a', 'b']) site.send('/own', `Cookie: id=${tenant}`)
  t.is(site.forwarded, 2)
})

test('must-revalidate does not make the response to an authenticated request public', (t) => {
  const site = new Site({ cache: { allowAuthenticated: true } })
  site.fill('/own', [`${fresh}, must-revalidate`], 'body', 'Authorization: Bearer a')
  t.false(site.hits('/own', 'Authorization: Bearer b'))
})

const withPolicy = (policy: object): Site =>
  new Site({ cache: { enabled: false } }, undefined, {
    sites: [{ name: 'shop', hosts: ['shop.test'], cache: {}, ...policy }],
  })

test('the cache of a site comes after its guards, and a write invalidates it', (t) => {
  const site = withPolicy({ paths: [{ path: '/once', rateLimit: { requests: 1, per: '1h' } }] })
  for (const path of ['/a', '/once']) site.fill(path)
  t.deepEqual([site.hits('/a'), site.hits('/once')], [true, false])
  site.fill('DELETE /a')
  t.false(site.hits('/a'))
})

test('a header that a site sets from a cookie is in the key, and its client CA makes requests authenticated', (t) => {
  const site = withPolicy({
    headers: { setRequest: [{ name: 'X-User', value: '${cookie.id}', variables: true }] },
    paths: [{ path: '/own', access: { clientAuthority: 'ca', certificateOptional: true } }],
  })
  for (const path of ['/a', '/own']) site.fill(path, [fresh], 'body', 'Cookie: id=a')
  t.deepEqual(
    [site.hits('/a', 'Cookie: id=a'), site.hits('/a', 'Cookie: id=b'), site.hits('/own', 'Cookie: id=a')],
    [true, false, false],
  )
})
