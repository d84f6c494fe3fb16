/** The importers translate TLS versions and ciphers, PROXY headers with TLS details, and request buffering. */
import test from 'ava'
import { inherit } from '../config/inheritance/inherit.ts'
import { validateDocument } from '../config/validate.ts'
import { convert } from './import.ts'

function imported(format: 'haproxy' | 'nginx' | 'f5', text: string) {
  const result = convert(text, format)
  const checked = validateDocument(typeof result === 'string' ? result : result.document)
  if (!checked.ok) throw new Error(JSON.stringify(result))
  return { listener: checked.document.listeners[0]!, pool: checked.document.pools[0]! }
}
const haproxy = (bind: string, server: string, global = '') =>
  imported(
    'haproxy',
    `global\n${global}\nlisten a\nmode http\nbind :443 ssl crt a.pem ${bind}\nserver a 192.0.2.1:443 ssl verify none ${server}`,
  )
const nginx = (lines: string) =>
  imported(
    'nginx',
    `http { server { listen 443 ssl; ssl_certificate a.pem; ${lines} location / { proxy_pass https://192.0.2.1; } } }`,
  )
const policies = (listener: object, pool: object) => ({ listener: { tls: listener }, pool: { tls: pool } })
const defaults = policies({ profile: 'compatible', ciphers: undefined }, { profile: 'legacy', ciphers: undefined })

test('HAProxy: members keep the older suites, and a line overrides the global options', (t) => {
  t.like(haproxy('', ''), defaults)
  t.like(
    haproxy(
      'ssl-min-ver TLSv1.0',
      'ciphers AES256-SHA',
      'ssl-default-bind-ciphers AES128-SHA\nssl-default-server-ciphers HIGH',
    ),
    policies({ profile: 'insecure', ciphers: ['AES128-SHA'] }, { profile: 'compatible', ciphers: ['AES256-SHA'] }),
  )
  t.like(
    haproxy('force-tlsv13 ciphers HIGH', 'ssl-max-ver TLSv1.1'),
    policies({ profile: 'modern' }, { profile: 'insecure' }),
  )
})

test('HAProxy: TLS details in the PROXY header, and http-buffer-request', (t) => {
  for (const options of ['send-proxy-v2-ssl', 'send-proxy-v2-ssl-cn', 'proxy-v2-options ssl,authority send-proxy-v2'])
    t.is(haproxy('', options).pool.sendProxyProtocol, 'v2-tls')
  t.is(haproxy('', 'proxy-v2-options ssl').pool.sendProxyProtocol, undefined)
  t.like(haproxy('', '\noption http-buffer-request').listener.requestBuffering, {
    bodies: 'all',
    oversizedBody: 'stream',
  })
  t.like(haproxy('', '').listener.requestBuffering, { enabled: false })
})

test('HAProxy: option abortonclose is inherited, can be turned off, and applies only to HTTP', (t) => {
  const valueWith = (lines: string) =>
    imported('haproxy', `defaults\noption abortonclose\nlisten a\n${lines}\nbind :80\nserver a 192.0.2.1:80`).pool
      .abortOnClose
  t.deepEqual(['mode http', 'mode http\nno option abortonclose', 'mode tcp'].map(valueWith), [
    true,
    undefined,
    undefined,
  ])
})

test('nginx: TLS 1.0 is imported only where it is in use', (t) => {
  const all = 'ssl_protocols TLSv1 TLSv1.1 TLSv1.2 TLSv1.3;'
  t.like(nginx(all), defaults)
  t.like(
    nginx(`${all} ssl_ciphers DEFAULT@SECLEVEL=0; proxy_ssl_protocols TLSv1; proxy_ssl_ciphers AES128-SHA;`),
    policies({ profile: 'insecure', ciphers: undefined }, { profile: 'insecure', ciphers: ['AES128-SHA'] }),
  )
})

test('nginx: bodies without a length are buffered, unless nginx would stream them', (t) => {
  const buffering = (lines: string) => inherit('requestBuffering', [nginx(lines).listener.routes.at(-1)])
  t.like(buffering('proxy_request_buffering off;'), { bodies: 'without-length', maxBytes: 2 ** 20 })
  t.like(buffering('client_max_body_size 8m;'), { maxBytes: 2 ** 23, oversizedBody: 'reject' })
  for (const [size, maxBytes] of Object.entries({ '0': 2 ** 32, '1g': 2 ** 30, '50g': 2 ** 32 }))
    t.like(buffering(`client_max_body_size ${size};`), { maxBytes, oversizedBody: 'reject' })
  t.like(buffering('proxy_request_buffering off; proxy_http_version 1.1;'), { enabled: false })
})

test('bug: nginx: the limit of buffered bodies and the added Vary are reported as differences', (t) => {
  const differences = (lines: string): string => {
    const result = convert(`http { server { ${lines} location / { proxy_pass http://192.0.2.1; } } }`, 'nginx')
    return typeof result === 'string' ? result : JSON.stringify(result.notes.filter(({ kind }) => kind === 'differs'))
  }
  t.regex(differences('client_max_body_size 0;'), /413 above/)
  for (const lines of ['gzip on;', 'gzip on; gzip_vary on;']) t.regex(differences(lines), /Vary/)
  t.notRegex(differences('client_max_body_size 4g; gzip_vary on;'), /413 above|Vary/)
})

test('F5: cipher strings in BIG-IP’s spelling, and a profile without TLS 1.2', (t) => {
  const f5 = (client: string, server: string) =>
    imported(
      'f5',
      `ltm pool p { members { 192.0.2.2:443 { } } }
      ltm profile client-ssl c { ${client} }
      ltm profile server-ssl s { ${server} }
      ltm virtual v { destination 192.0.2.1:443 ip-protocol tcp pool p profiles { http { } c { } s { } } }`,
    )
  t.like(f5('ciphers DEFAULT', ''), defaults)
  const { listener, pool } = f5(
    'ciphers ECDHE-RSA-AES128-CBC-SHA:RSA+AES-GCM:!TLSv1',
    'options { no-tlsv1.2 no-tlsv1.3 }',
  )
  t.deepEqual(listener.tls!.ciphers, ['ECDHE-RSA-AES128-SHA', 'AES128-GCM-SHA256', 'AES256-GCM-SHA384'])
  t.is(pool.tls!.profile, 'insecure')
})
