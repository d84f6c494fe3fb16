/** One bad value in each kind of part: the rest of the file is imported. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { convert } from '../import.ts'

/** Imports an nginx file that has a sound server on port 81 in its last line. */
function repaired(text: string) {
  const result = convert(`${text}\nserver { listen 81; location / { proxy_pass http://10.0.0.9; } }`, 'nginx')
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const refused = result.notes.filter(({ why }) => why.includes('is not accepted'))
  return {
    ...(result.document as ConfigurationDocument),
    reported: refused.map(({ line, blocks = false }) => ({ line, blocks })),
  }
}

const upstream = (line: string): string =>
  `upstream u { server 10.0.0.1;\n${line} }\nserver { location / { proxy_pass http://u; } }`

test('a bad tuning value is left out, and locks nothing', (t) => {
  const { pools, reported } = repaired(upstream('sticky cookie "a b";'))
  t.deepEqual(reported, [{ line: 2, blocks: false }])
  t.not(pools[0]!.members[0]!.state, 'disabled')
})

test('another bad value of a pool disables its members only', (t) => {
  const { pools, reported } = repaired(upstream(`hash $cookie_${'a'.repeat(300)};`))
  t.deepEqual(reported, [{ line: 2, blocks: true }])
  t.deepEqual(
    pools.map(({ members }) => members[0]!.state === 'disabled'),
    [true, false],
  )
})

test('a bad value of a listener locks that listener only', (t) => {
  const { listeners, accessLists, reported } =
    repaired(`server { listen 80 proxy_protocol; real_ip_header proxy_protocol;
    set_real_ip_from balancer.test;
    location / { proxy_pass http://10.0.0.1; } }`)
  t.deepEqual(reported, [{ line: 2, blocks: true }])
  t.deepEqual(
    listeners.map(({ deny = [] }) => deny),
    [['locked-http-80'], []],
  )
  t.deepEqual(accessLists![0]!.prefixes, ['0.0.0.0/0', '::/0'])
})

test('a listener with bad TLS settings is left out', (t) => {
  const certificates = Array.from({ length: 4001 }, (_, i) => `ssl_certificate ${i}.pem;`).join(' ')
  const { listeners, reported } = repaired(`server { listen 443 ssl; ${certificates} return 204; }`)
  t.deepEqual(reported, [{ line: 1, blocks: true }])
  t.deepEqual(
    listeners.map(({ port }) => port),
    [81],
  )
})

test('a bad value of an authentication provider locks the routes that use it', (t) => {
  const { listeners, reported } = repaired(`server { location / { proxy_pass http://10.0.0.1; }
    location /staff { auth_request /check; proxy_pass http://10.0.0.1; }
    location = /check { internal; proxy_pass http://10.0.0.2/${'a'.repeat(5000)}; } }`)
  t.deepEqual(reported, [{ line: 2, blocks: true }])
  const status = (pathRegex?: string) =>
    listeners[0]!.routes.findLast(({ match }) => match?.pathRegex === pathRegex)!.respond?.status
  t.deepEqual([status('^/staff'), status()], [403, undefined])
})
