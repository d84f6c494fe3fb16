/** TLS passthrough by SNI: each client gets its server's certificate, and an unknown name is refused. */
import test from 'ava'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { startExample } from './example.ts'
import { secureExchange, secureMember } from './tls.ts'

test('tls-passthrough: connections are routed by SNI, and an unknown name is refused', async (t) => {
  const authority = await TestAuthority.create('sites')
  const shop = await authority.issue('shop', ['shop.example.com'])
  const tenants = await authority.issue('tenants', ['*.tenants.example.com'])
  await secureMember(t, '127.13.3.11', 9443, 'shop', { cert: shop.chain, key: shop.key })
  await secureMember(t, '127.13.3.12', 9443, 'tenants', { cert: tenants.chain, key: tenants.key })
  await startExample(t, 'tls-passthrough', { members: false })
  const to = (servername: string): ReturnType<typeof secureExchange> =>
    secureExchange({ host: '127.13.3.1', port: 8443, ca: authority.pem, servername }, 'hello')
  t.like(await to('shop.example.com'), { names: 'DNS:shop.example.com' })
  t.regex((await to('shop.example.com')).text, /shop$/)
  t.regex((await to('a.tenants.example.com')).text, /tenants$/)
  await t.throwsAsync(to('nobody.example.com'))
  // The second and third connection of this minute, and one too many.
  for (const name of ['b', 'c']) t.regex((await to(`${name}.tenants.example.com`)).text, /tenants$/)
  await t.throwsAsync(to('d.tenants.example.com'))
  t.regex((await to('shop.example.com')).text, /shop$/)
})
