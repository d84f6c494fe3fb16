/** Random HAProxy sites whose rules depend on their order. */
import { folders, officeAddress, type Draw, type Format, type PoolMembers } from './draw.ts'

function condition(draw: Draw): string {
  const path = (): string => `{ ${draw.oneOf(['path_beg', 'path_beg', 'path'])} ${draw.oneOf(folders)} }`
  const other = draw.oneOf([
    '{ path_end .js }',
    '{ method PUT }',
    `{ src ${officeAddress} }`,
    '{ req.hdr(x-tier) -m str gold }',
    '{ req.hdr(x-tier) -m found }',
    '{ req.hdr(host) -i other.test }',
    '{ var(txn.zone) -m str inner }',
    '{ urlp(view) -m str full }',
  ])
  return draw.oneOf([
    `if ${path()}`,
    `if ${other}`,
    `if ${path()} ${other}`,
    `if ${path()} !${other}`,
    `if ${path()} or ${other}`,
  ])
}

export function requestRule(draw: Draw): string {
  const [from, to] = [draw.oneOf(folders), draw.oneOf(folders)]
  const change = draw.oneOf([
    `replace-path ^${from}(/.*)$ ${to}\\1`,
    `replace-path ^${from}(/.*)$ \\1`,
    `set-path ${to}%[path]`,
    'set-query view=full',
    'set-header X-Tier gold',
    'del-header X-Tier',
    'set-header X-Seen %[path]',
    'set-header Host other.test',
    'set-var(txn.zone) str(inner)',
  ])
  const verdict = draw.oneOf([
    'deny',
    'deny deny_status 410',
    'allow',
    `redirect location https://moved.test${to}%[path] code 307`,
    'return status 200 content-type text/plain lf-string "at %[path]"',
  ])
  return `http-request ${draw.oneOf([change, `${change} ${condition(draw)}`, `${verdict} ${condition(draw)}`])}`
}

function responseRule(draw: Draw): string {
  const action = draw.oneOf([
    'set-header X-Stage one',
    'add-header X-Stage two',
    'del-header X-Stage',
    'set-header Cache-Control no-cache',
    'replace-header X-Stage ^(.*)$ \\1-again',
  ])
  const test = draw.oneOf(['status 404', 'status lt 400', 'res.hdr(x-stage) -m found', 'var(txn.zone) -m str inner'])
  return `http-response ${action}${draw.oneOf(['', ` if { ${test} }`])}`
}

const rules = (draw: Draw, limit: number): string[] => [
  ...draw.upTo(limit, () => requestRule(draw)),
  ...draw.upTo(limit / 2, () => responseRule(draw)),
]

function servers(draw: Draw, { steady, failing }: PoolMembers): string[] {
  const limit = draw.oneOf(['', ' maxconn 3'])
  const pair = ['retries 3', 'option redispatch 1', `server a ${failing}${limit}`, `server b ${steady}${limit}`]
  return draw.oneOf([pair, pair, ['retries 0', `server a ${failing}${limit}`]])
}

const section = (title: string, lines: readonly string[]): string[] => [title, ...lines.map((line) => `  ${line}`)]

export const haproxy: Format = {
  name: 'haproxy',
  site: (draw, { name, bind, host, pools }) => [
    ...section(`frontend ${name}`, [
      `bind ${bind}`,
      // The default backlog is `maxconn`, beyond which clients would wait for their SYN's retransmission.
      ...draw.oneOf([[], [], ['maxconn 5', 'backlog 100']]),
      // The import blocks a refusal on a variable that no rule sets, because a script may set it.
      'http-request set-var(txn.zone) str(inner) if { urlp(n) -m found }',
      ...rules(draw, 5),
      `use_backend ${name}-blue ${condition(draw)}`,
      ...(host === undefined ? [] : [`use_backend ${name}-blue if { hdr(host) -i ${host} }`]),
      `default_backend ${name}-red`,
    ]),
    ...Object.entries(pools).flatMap(([pool, members]) =>
      section(`backend ${name}-${pool}`, [...rules(draw, 2), ...servers(draw, members)]),
    ),
  ],
  file: (sites) =>
    [
      ...section('global', ['maxconn 400']),
      ...section('defaults', ['mode http', 'balance roundrobin']),
      ...['connect', 'queue', 'client', 'server'].map((name) => `  timeout ${name} 50s`),
      `${sites}\n`,
    ].join('\n'),
  arguments: (file) => ['-db', '-f', file],
}
