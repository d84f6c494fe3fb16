/** nginx's rewrite phase runs in order. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { explainRoute } from '../../traffic/proxy/control/explain.ts'
import { convert } from '../import.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const pass = 'proxy_pass http://10.0.0.1'
const root = `location / { ${pass}; }`

function imported(text: string) {
  const result = convert(text, 'nginx')
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const document = result.document as ConfigurationDocument
  const listener = document.listeners[0]!
  /** The member's target, or the local reply. */
  const at = (target: string, host = 'a.test', source = '192.0.2.1'): string => {
    const found = explainRoute(revisionOf(document), listener, { method: 'GET', target, host, headers: [], source })
    return found.status === 0 ? found.target : `${found.status} ${found.location}`.trim()
  }
  return { listener, at }
}

const cases: [title: string, server: string, results: Record<string, string>][] = [
  [
    'a rewrite of $request_uri keeps the spelling of the path',
    `location /git/ { rewrite ^ $request_uri; rewrite ^/git(/.*) $1 break; return 400; ${pass}$uri; }`,
    { '/git/a%2Fb//c?x=1': '/a%2Fb//c?x=1' },
  ],
  [
    'a test of the path sees the rewrite before it',
    `rewrite ^/old/(.*) /$1; if ($uri = /admin) { return 403; } rewrite ^/(.*) /public/$1 break; ${root}`,
    { '/old/admin': '403', '/old%2Fadmin': '403', '/old/x?y': '/public/x?y' },
  ],
  [
    'rewrites without a flag continue, and then select a location',
    `location / { rewrite ^/a/(.*) /b/$1; rewrite ^/b/(.*) /c/$1; ${pass}/in/; }
    location /c/ { ${pass}; } location /c/admin { deny all; }`,
    { '/a/x': '/c/x', '/a/admin': '403', '/z': '/in/z' },
  ],
  [
    'the rules of a server do not run again after a location rewrites',
    `rewrite ^/new/ /gone permanent; location /old/ { rewrite ^/old/(.*) /new/$1 last; } ${root}`,
    { '/old/x': '/new/x' },
  ],
  [
    'set $args removes a parameter',
    `location / { if ($args ~ (.*)t=[^&]*&?(.*)) { set $args $1$2; } ${pass}; }`,
    { '/?a=1+2&t=2&b=%20': '/?a=1+2&b=%20' },
  ],
  [
    'an internal location takes only rewritten requests',
    `location / { rewrite ^ /in/x last; } location /in/ { internal; ${pass}; }`,
    { '/a': '/in/x', '/in/x': '404' },
  ],
  [
    'another spelling of a prefix does not evade its rewrite',
    `location /api/ { proxy_set_header X-Path $uri; rewrite ^/api/(.*) /v2/$1 break; ${pass}; } ${root}`,
    { '/api/a%2Fb': '/v2/a/b', '/api;x/secret': '400' },
  ],
  [
    '$request_uri is the original target, and is not escaped in a redirect',
    `rewrite ^/a /b?x=1; location /b { ${pass}$request_uri; } location /c { return 302 /login?next=$request_uri; }`,
    { '/a': '/a', '/c?d&e': '302 /login?next=/c?d&e' },
  ],
  [
    'the groups of a location are those of the decoded path',
    `location ~ /api/(.*?)/(.*) { ${pass}/$1/%2F/$2; }`,
    { '/api/queues/%2F/jobs': '/queues/%2F/jobs' },
  ],
  [
    'a group of $request_uri keeps its spelling and its query',
    `location / { if ($request_uri ~ /r/(.*)) { ${pass}/$1; } }`,
    { '/r/a/%2F?x=1': '/a/%2F?x=1' },
  ],
  [
    'a request that leaves the rules early keeps the variables that were set before',
    `set $closed 1; rewrite ^/a /b last; set $closed 0; location / { if ($closed) { return 403; } ${pass}; }`,
    { '/a': '403', '/b': '/b' },
  ],
  ['a path in proxy_pass merges slashes', `location / { ${pass}/; }`, { '/a//b%2Fc': '/a/b/c' }],
]

for (const [title, server, results] of cases) {
  test(title, (t) => {
    const { at } = imported(`server { ${server} }`)
    for (const [target, result] of Object.entries(results)) t.is(at(target), result, target)
  })
}

test('the rules of a server apply only to its names and its address family', (t) => {
  const server = (name: string, more: string): string => `server { listen 80; server_name ${name}; ${more} ${root} }`
  const { at } = imported(
    server('main.test', 'listen [::]:80; rewrite ^ /main;') +
      server('*.test', 'rewrite ^ /any;') +
      server('a.test', ''),
  )
  t.deepEqual(
    [...['a.test', 'b.test', 'main.test', 'other'].map((host) => at('/x', host)), at('/x', 'a.test', '2001:db8::1')],
    ['/x', '/any', '/main', '/main', '/main'],
  )
})

test('a rule with an invalid value locks only its server', (t) => {
  const { at } = imported(`server { ${root} } server { server_name b.test; rewrite ^ "/a b"; ${root} }`)
  t.deepEqual([at('/x'), at('/x', 'b.test')], ['/x', '403'])
})

test('servers with the same rules share them', (t) => {
  const servers = ['a', 'b'].map((name) => `server { server_name ${name}.test; rewrite ^ /new; ${root} }`)
  const { listener } = imported(`server { ${root} } ${servers.join('')}`)
  t.deepEqual(
    listener.rules!.map(({ hosts }) => hosts),
    [['a.test', 'b.test']],
  )
})

test('expires skips errors, also if the Cache-Control of the member is hidden', (t) => {
  const { listener } = imported(`server { expires 30d; proxy_hide_header Cache-Control; ${root} }`)
  const { setResponse, removeResponse } = listener.routes.at(-1)!.headers!
  t.false(setResponse[0]!.statuses!.includes('500'))
  t.true(removeResponse.includes('cache-control'))
})
