import test from 'ava'
import type { ConfigurationDocument } from '../../../api/contract/types.ts'
import { listenerSummaries } from '../../../config/listener-summaries.ts'
import type { Failure } from '../../core/terminal.ts'
import { listenerOfUrl } from './url-listener.ts'

const document = {
  vips: [{ name: 'main', address: '192.0.2.1' }],
  listeners: [
    { name: 'plain', protocol: 'http', vip: 'main', port: 80, routes: [] },
    { name: 'range', protocol: 'http', vip: 'main', port: 8000, portEnd: 8010, routes: [] },
    { name: 'shop', protocol: 'https', vip: 'main', port: 443, routes: [{ hosts: ['shop.a.test'] }] },
    { name: 'rest', protocol: 'tls-passthrough', address: '2001:db8::1', port: 443, routes: [{ hosts: ['*.a.test'] }] },
    { name: 'db', protocol: 'tcp', vip: 'main', port: 5432, routes: [] },
  ],
} as unknown as ConfigurationDocument

const nameOf = async (url: string, ...addresses: string[]): Promise<string> =>
  (
    await listenerOfUrl(
      async (host) => listenerSummaries(document, host),
      url,
      async () => addresses,
    )
  ).name

test('a URL selects its listener by scheme, port, address and host', async (t) => {
  for (const [url, name] of Object.entries({
    'shop.a.test/x:1': 'plain',
    'http://shop.a.test:8005?x': 'range',
    'HTTPS://Shop.A.test./': 'shop',
    'blog.a.test:443': 'rest',
    'https://192.0.2.1/': 'shop',
    'https://[2001:DB8:0::1]:443/': 'rest',
  }))
    t.is(await nameOf(url), name, url)
})

test('the address in DNS wins over a route on another address', async (t) => {
  t.is(await nameOf('https://blog.a.test/', '192.0.2.1'), 'shop')
})

test('a URL that fits no listener or several is an error with the choices', async (t) => {
  await t.throwsAsync(nameOf('http://a.test:5432/'), { message: /^no listener has the scheme and port/ })
  const error = await t.throwsAsync(nameOf('https://b.test/'), { message: /^2 listeners/ })
  t.regex((error as Failure).hint, /--listener:\n {2}shop \(https, 192.0.2.1:443\)\n {2}rest /)
})
