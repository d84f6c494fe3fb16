/** The less common fields of a site's entry. */
import test, { type ExecutionContext } from 'ava'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { allUp, startExample, until } from './example.ts'
import { certificateDirectory, secureMember, secureRequest } from './tls.ts'

/** @param serverName the name in the certificate of the site's servers */
async function start(t: ExecutionContext, serverName: string) {
  const authority = await TestAuthority.create('sites')
  const shop = await authority.issue('shop', ['shop.example.com'])
  const store = await authority.issue('store', ['store.example.org'])
  const web = await authority.issue('web', [serverName])
  const directory = certificateDirectory(t, {
    'shop.pem': shop.chain + shop.key,
    'store.pem': store.chain + store.key,
    'backend.ca.pem': authority.pem,
  })
  await secureMember(t, '127.13.135.11', 9443, 'present', { cert: web.chain, key: web.key })
  await secureMember(t, '127.13.135.12', 9443, 'canary', { cert: web.chain, key: web.key })
  const example = await startExample(t, 'site-options', {
    members: false,
    arguments: ['--certificates', directory, '--workers', '1'],
  })
  return { example, site: { host: '127.13.135.1', port: 8443, ca: authority.pem, servername: 'shop.example.com' } }
}

test.serial('site-options: two certificates, a canary, unknown hosts and a path before a route', async (t) => {
  const { example, site } = await start(t, 'web.internal')
  await allUp(example)
  const headers = { Host: 'shop.example.com' }
  const texts: string[] = []
  for (let count = 0; count < 20; count++) texts.push((await secureRequest({ ...site, headers })).text)
  t.deepEqual(texts.toSorted(), [...Array(2).fill('canary'), ...Array(18).fill('present')])
  t.is((await secureRequest({ ...site, servername: 'store.example.org' })).names, 'DNS:store.example.org')
  t.is((await secureRequest({ ...site, headers: { Host: '127.13.135.1' } })).status, 200)
  t.is((await secureRequest({ ...site, headers, path: '/status' })).text, 'ok')
  t.is((await secureRequest({ ...site, headers, path: '/status/shop' })).headers.location, '/health')
})

test.serial('site-options: servers with another name are down, and visitors get the page', async (t) => {
  const { example, site } = await start(t, 'other.internal')
  await until('both servers are down', () => example.log().match(/member \S+ is down/g)?.length === 2)
  t.regex(example.log(), /member storefront\/127-13-135-11-9443 is down/)
  t.like(await secureRequest(site), { status: 503, text: '<h1>Back soon</h1>' })
})
