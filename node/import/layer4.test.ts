/** TCP routes, RDP, per-datagram UDP, port ranges and FTP in each importer. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { convert } from './import.ts'

function imported(format: Parameters<typeof convert>[1], text: string): ConfigurationDocument & { skipped: string } {
  const result = convert(text, format)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const skipped = result.notes
    .filter(({ kind }) => kind === 'skipped')
    .map(({ why }) => why)
    .join('\n')
  return { ...(result.document as ConfigurationDocument), skipped }
}
type Imported = ReturnType<typeof imported>

const haproxy = (...lines: string[]): Imported =>
  imported(
    'haproxy',
    ['defaults', 'mode tcp', 'backend b', 'server b 10.0.0.2:1', 'listen a', 'server a 10.0.0.1:1', ...lines].join(
      '\n',
    ),
  )
const nginx = (text: string): Imported =>
  imported(
    'nginx',
    `stream { upstream a { server 10.0.0.1:1; server 10.0.0.3:1; } upstream b { server 10.0.0.2:1; } ${text} }`,
  )
const keepalived = (...servers: [port: number, lines: string][]): Imported =>
  imported(
    'keepalived',
    `vrrp_instance v {\ninterface eth0\nvirtual_router_id 1\nvirtual_ipaddress {\n10.0.0.100\n}\n}\n` +
      servers
        .map(([port, lines]) => `virtual_server 10.0.0.100 ${port} {\n${lines}\nreal_server 10.0.0.1 ${port} {\n}\n}\n`)
        .join(''),
  )
const f5Pool = (name: string, member: string): string =>
  `ltm pool /Common/${name} {\nmembers {\n/Common/${member} { }\n}\n}\n`
const virtual = (port: number, lines: string, protocol = 'tcp'): string =>
  `ltm virtual /Common/v${port} {\ndestination /Common/10.0.0.100:${port}\nip-protocol ${protocol}\npool /Common/a\n${lines}\n}\n`
const f5 = (text: string, port = 1): Imported =>
  imported('f5', f5Pool('a', `10.0.0.1:${port}`) + f5Pool('b', '10.0.0.2:1') + text)
const bySource = { protocol: 'tcp', pool: 'a', routes: [{ match: { sources: ['10.1.0.0/16'] }, pool: 'b' }] }

test('HAProxy: use_backend in TCP mode tests source, port and the SNI after termination', (t) => {
  t.like(haproxy('bind :25', 'use_backend b if { src 10.1.0.0/16 }'), { skipped: '', listeners: [bySource] })
  t.like(haproxy('bind :25-26 ssl crt /a.pem', 'use_backend b if { ssl_fc_sni -i b.test } { dst_port 26 }'), {
    skipped: '',
    listeners: [{ pool: 'a', routes: [{ hosts: ['b.test'], match: { ports: [26] }, pool: 'b' }] }],
  })
  t.like(haproxy('bind :25 ssl crt /a.pem', 'tcp-request content reject unless { ssl_fc_sni a.test }').listeners, [
    { pool: 'refused', routes: [{ hosts: ['a.test'], pool: 'a' }] },
  ])
  t.like(haproxy('bind :25 ssl crt /a.pem', 'use_backend b if { ssl_fc_sni_reg ^b }').listeners, [{ pool: 'refused' }])
})

test('HAProxy: RDP cookies and routing tokens', (t) => {
  const wait = [
    'bind :3389',
    'tcp-request inspect-delay 2s',
    'tcp-request content accept if RDP_COOKIE',
    'persist rdp-cookie',
  ]
  for (const line of [
    'balance rdp-cookie',
    'stick-table type string size 10k expire 8h\nstick on rdp_cookie(mstshash)',
  ]) {
    t.like(haproxy(...wait, line), {
      skipped: '',
      pools: [{ name: 'b' }, { rdpRoutingToken: true, persistence: { type: 'rdp-cookie' } }],
      listeners: [{ pool: 'a', requestHeadTimeout: '2s', deny: undefined }],
    })
  }
})

test('HAProxy: FTP’s passive range is imported, and a range above the limit is shortened with a note', (t) => {
  t.like(haproxy('bind :21000-22000'), { skipped: '', listeners: [{ portEnd: 22_000 }] })
  t.regex(haproxy('bind :1024-65535').skipped, /ports above 11023/)
})

test('HAProxy: log-forward is translated only if each message goes to one server', (t) => {
  const forward = (lines: string): Imported => haproxy('bind :25', 'log-forward logs', 'dgram-bind :514', lines)
  for (const lines of [
    'log 10.0.0.1:514 sample 1:2 local0\nlog 10.0.0.2:514 sample 2:2 local0',
    'log backend@l local0\nbackend l\nmode log\nserver a udp@10.0.0.1:514\nserver b udp@10.0.0.2:514',
  ])
    t.like(forward(lines), { skipped: '', listeners: [{ udpBalance: 'datagram', pool: 'logs' }] })
  for (const lines of ['log 10.0.0.1 local0\nlog 10.0.0.2 local0', 'log 10.0.0.1 local0 err'])
    t.regex(forward(lines).skipped, /log-forward/)
})

test('nginx: geo and map choose the pool, and an unknown entry leaves no listener', (t) => {
  const server = 'server { listen 25 ssl; ssl_certificate a.pem; ssl_certificate_key a.key; proxy_pass $to; }'
  t.like(nginx(`geo $to { default a; 10.1.0.0/16 b; } ${server}`), { skipped: '', listeners: [bySource] })
  t.like(nginx(`map $ssl_server_name $to { b.test b; } ${server}`).listeners, [
    { protocol: 'tcp', routes: [{ hosts: ['b.test'] }] },
  ])
  t.like(nginx(`map $server_port $to { 24 a; 25 b; } ${server}`).listeners, [
    { routes: [{ match: { ports: [25] }, pool: 'b' }] },
  ])
  t.deepEqual(nginx(`map $remote_addr $to { default a; ~^10 b; } ${server}`).listeners, [])
})

test('nginx: per-datagram balancing, and a range to the same ports', (t) => {
  for (const line of ['proxy_responses 0', 'proxy_requests 1'])
    t.like(nginx(`server { listen 514 udp; proxy_pass a; ${line}; } server { listen 25; proxy_pass b; }`), {
      skipped: '',
      listeners: [{ udpBalance: 'datagram' }],
    })
  t.like(nginx('server { listen 21000-22000; proxy_pass 10.0.0.1:$server_port; }').listeners, [
    { portEnd: 22_000, memberPort: 'same' },
  ])
})

test('keepalived: ops, FTP, and port 0 around the other virtual servers', (t) => {
  t.like(keepalived([514, 'protocol UDP\nops']).listeners, [{ udpBalance: 'datagram' }])
  for (const [method, forward] of [
    ['NAT', 'nat'],
    ['DR', 'direct'],
  ]) {
    t.like(keepalived([0, `lb_kind ${method}\npersistence_timeout 60`], [21, 'lb_kind NAT']), {
      pools: [{ balance: 'hash' }],
      listeners: [
        { forward, port: 1, portEnd: 20 },
        { forward, port: 22, portEnd: 65_535 },
        { natHelper: 'ftp', transparent: true },
      ],
    })
  }
})

test('F5: FTP, TFTP, datagram and RDP profiles', (t) => {
  const text = [
    virtual(21, 'profiles {\n/Common/ftp { }\n}'),
    virtual(69, 'profiles {\n/Common/tftp { }\n}', 'udp'),
    virtual(514, 'profiles {\n/Common/udp_gtm_dns { }\n}', 'udp'),
    virtual(3389, 'persist {\n/Common/msrdp { }\n}'),
  ]
  const result = f5(text.join(''))
  t.like(result, {
    skipped: '',
    listeners: [{ forward: 'nat', natHelper: 'ftp' }, { natHelper: 'tftp' }, { udpBalance: 'datagram' }],
  })
  t.like(result.pools.at(-1), { rdpRoutingToken: true, persistence: { type: 'rdp-cookie' } })
})

test('F5: a virtual server for all ports leaves out the port of one that has no listener', (t) => {
  t.like(f5(virtual(0, '') + virtual(22, 'ip-forward'), 0).listeners, [
    { forward: 'nat', memberPort: 'same', port: 1, portEnd: 21 },
    { port: 23, portEnd: 65_535 },
  ])
})

test('F5: an iRule chooses the pool of a TCP connection by its source', (t) => {
  const rule =
    'ltm rule /Common/r {\nwhen CLIENT_ACCEPTED { if { [IP::addr [IP::client_addr] equals 10.1.0.0/16] } { pool b } }\n}\n'
  t.like(f5(rule + virtual(25, 'rules {\n/Common/r\n}')), { skipped: '', listeners: [bySource] })
})
