import test from 'ava'
import { bodyOf, fieldOf, fresh, Site, statusOf } from '../testing/site.ts'

const set = (name: string, value: string) => ({ setHeader: { name, value } })
const isKim = { match: { cookies: [{ name: 'id', equals: 'kim' }] } }
const personal: Record<string, object[]> = {
  'a header from a cookie': [set('X-User', '${cookie.id}'), { removeHeader: 'Cookie' }],
  'a conditional header': [{ ...isKim, ...set('X-Role', 'staff') }],
  'a conditional removal': [{ ...isKim, removeHeader: 'X-Guest' }],
  'a path from a cookie': [{ setPath: { value: '/home/${cookie.id}' } }],
  'a parameter that the key ignores': [{ setQuery: { value: 'user=${cookie.id}' } }],
  'a host from a cookie': [set('Host', '${cookie.id}.inner')],
}

for (const [what, rules] of Object.entries(personal)) {
  test(`clients do not share a response after a rule with ${what}`, (t) => {
    const reroute = { setPath: { value: '/next$path' }, next: 'reroute' }
    for (const listener of [
      { rules },
      { routes: [{ name: 'own', pool: 'web', rules }] },
      { routes: [{ name: 'own', paths: ['/own'], rules: [...rules, reroute] }] },
    ]) {
      const site = new Site({ cache: { key: { ignoreQuery: ['user'] } }, ...listener })
      site.fill('/own', [fresh], 'body', 'Cookie: id=kim', 'X-Guest: 1')
      t.deepEqual(
        ['kim', 'lee'].map((id) => site.hits('/own', `Cookie: id=${id}`, 'X-Guest: 1')),
        [true, false],
      )
    }
  })
}

test('a header with the request id does not split the cache', (t) => {
  const site = new Site({
    requestId: {},
    routes: [{ name: 'all', pool: 'web', rules: [set('X-Trace', '$request_id')] }],
  })
  site.fill('/a')
  t.true(site.hits('/a'))
})

test('a purge and a write use the URL that clients ask for, whatever rules make of it', async (t) => {
  const site = new Site({ rules: [{ setPath: { value: '/v2$path' } }, set('Host', 'inner')] })
  const paths = ['/a', '/b', '/c']
  for (const path of paths) site.fill(path)
  await site.purge({ urls: ['shop.test/a'] })
  site.fill('PUT /b')
  t.deepEqual(
    paths.map((path) => site.hits(path)),
    [false, false, true],
  )
  t.false(site.hits('/c', 'Host: other.test'))
})

test('response rules run for each hit, and their results are not stored', (t) => {
  const site = new Site({
    responseRules: [
      { membersOnly: true, ...set('X-For', '${response.x-for}${cookie.id}') },
      { ...isKim, respond: { status: 403 } },
    ],
  })
  t.is(statusOf(site.fill('/a', [fresh], 'body', 'Cookie: id=kim')), 403)
  site.fill('/a', [fresh], 'body', 'Cookie: id=lee')
  t.is(statusOf(site.send('/a', 'Cookie: id=kim')), 403)
  const hit = site.send('/a', 'Cookie: id=park')
  t.deepEqual([fieldOf(hit, 'x-for'), bodyOf(hit), site.pinnedBytes], ['park', 'body', 0])
})
