/** Tests the import of keepalived.conf, and that every untranslated statement gets a note. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { noFiles } from '../draft/files.ts'
import { formatOf } from '../conversion.ts'
import { convert, type ConvertOptions } from '../import.ts'

function imported(t: ExecutionContext, text: string, options: ConvertOptions = {}) {
  const made = convert(text, formatOf(text)!, noFiles, options)
  if (typeof made === 'string') throw new Error(made)
  t.deepEqual(made.problems, [])
  const skipped = made.notes.filter(({ kind }) => kind === 'skipped').map((note) => note.text)
  return { ...made, document: made.document as ConfigurationDocument, skipped }
}

/** A block with a statement on each line. */
const block = (head: string, ...lines: string[]): string => `${head} {\n${lines.join('\n')}\n}\n`
const instance = (name: string, id: number, address: string, ...lines: string[]): string =>
  block(
    `vrrp_instance ${name}`,
    'interface eth0',
    `virtual_router_id ${id}`,
    ...lines,
    block('virtual_ipaddress', address),
  )
const server = (...lines: string[]): string => block('virtual_server 192.0.2.10 80', 'protocol TCP', ...lines)
const httpGet = (...lines: string[]): string =>
  block('HTTP_GET', block('url', 'path /up', 'status_code 200 204'), ...lines)

const samples = {
  master:
    block('global_defs', 'router_id LB_1 ! the first') +
    instance(
      'VI_1',
      51,
      '192.0.2.10/24 dev eth1 label eth1:1\n192.0.2.11',
      'state MASTER',
      'priority 150',
      block('authentication', 'auth_type PASS', 'auth_pass s3cret'),
    ),
  groups:
    block('vrrp_sync_group both', block('group', 'outer', 'inner')) +
    instance('outer', 1, '192.0.2.10', 'state MASTER') +
    instance('inner', 2, '198.51.100.10', 'state MASTER') +
    instance('default', 3, '2001:db8::10/64', 'state BACKUP', 'priority 90'),
  conditional:
    '$NET=192.0.2\n' + instance('one', 1, '~SEQ(N, 5, 6) ${NET}.${N}', '@a state MASTER', '@^a state BACKUP'),
  lvs:
    instance('one', 1, '192.0.2.10') +
    server(
      'lb_algo wlc',
      'lb_kind NAT',
      'delay_loop 6',
      'persistence_timeout 50',
      'virtualhost www.example.com',
      'sorry_server 192.0.2.29 8080',
      block('real_server 192.0.2.21 8080', 'weight 1000', 'uthreshold 50', httpGet('connect_timeout 1.5', 'retry 3')),
      block('real_server 192.0.2.22 8080', 'weight 250', httpGet('connect_timeout 1.5', 'retry 3', 'connect_port 81')),
    ),
  direct:
    block('virtual_server_group dns', '192.0.2.10-11 53') +
    block(
      'virtual_server group dns',
      'protocol UDP',
      'lvs_sched rr',
      'lvs_method DR',
      block('real_server 192.0.2.21 53', 'weight 5', block('DNS_CHECK', 'type A', 'name ab.cd')),
    ),
}

skipIf(test, whyNoPrograms('keepalived'))('keepalived accepts the samples', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-keepalived-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(samples)) {
    // The interfaces need not exist on this machine.
    writeFileSync(join(directory, name), block('global_defs', 'dynamic_interfaces') + text, { mode: 0o644 })
    const { status, stderr } = spawnSync('keepalived', ['-t', '-i', 'a', '-f', join(directory, name)], {
      encoding: 'utf8',
    })
    t.is(status, 0, `${name}: ${stderr}`)
  }
})

test('a MASTER instance gives VIPs and the preferred node; its password is in no note', (t) => {
  const made = imported(t, samples.master)
  t.like(made.document, {
    vips: [
      { name: 'vi-1', address: '192.0.2.10', prefixLength: 24, interface: 'eth1' },
      { address: '192.0.2.11', interface: 'eth0' },
    ],
    failover: { preferredNode: 'lb-1', preempt: true },
  })
  t.deepEqual([made.format, made.skipped, made.nothingToServe], ['keepalived', [], undefined])
  t.notRegex(JSON.stringify(imported(t, `${samples.master}auth_pass s3cret`)), /s3cret/)
})

test('preemption is translated for the preferred node, and reported for another', (t) => {
  const failover = (...lines: string[]) =>
    imported(t, instance('a', 1, '192.0.2.10', ...lines), { node: 'n1' }).document.failover
  t.like(failover('priority 255', 'preempt_delay 90'), { preferredNode: 'n1', preempt: true, preemptDelay: '90s' })
  t.like(failover('state MASTER', 'nopreempt'), { preferredNode: 'n1', preempt: false })
  const backup = imported(t, instance('a', 1, '192.0.2.10', 'state BACKUP', 'priority 90', 'preempt_delay 5'), {
    node: 'n1',
  })
  t.deepEqual(
    [backup.document.failover?.preferredNode, backup.skipped],
    [undefined, ['priority 90', 'preempt_delay 5']],
  )
})

test('the conflict timeout outlasts a failover of the slowest instance', (t) => {
  const timeoutOf = (...intervals: number[]) =>
    imported(t, intervals.map((s, at) => instance(`i${at}`, at + 1, `192.0.2.${at + 1}`, `advert_int ${s}`)).join('\n'))
      .document.failover?.conflictTimeout
  t.deepEqual([timeoutOf(0.1), timeoutOf(1), timeoutOf(1, 3)], ['5s', '5s', '15s'])
})

test('instances move alone unless they are in a sync group', (t) => {
  const { vips, failover } = imported(t, samples.groups, { node: 'n1' }).document
  t.deepEqual(
    vips.map(({ group }) => group),
    ['both', 'both', 'default-group'],
  )
  t.deepEqual(failover?.groups, [{ name: 'both', preferredNode: 'n1', preempt: true, preemptDelay: '30s' }])
})

test('conditions, parameters and sequences are expanded', (t) => {
  const { vips, failover } = imported(t, samples.conditional).document
  t.deepEqual([vips.map(({ address }) => address), failover?.preferredNode], [['192.0.2.5', '192.0.2.6'], 'a'])
  t.is(imported(t, samples.conditional, { node: 'b' }).document.failover?.preferredNode, undefined)
  const macro =
    '$VI= \\\nvrrp_instance v${N} { \\\nvirtual_ipaddress { \\\n192.0.2.${N} \\\n} \\\n}\n$N=1\n$VI\n$N=2\n$VI\n'
  t.deepEqual(
    imported(t, macro).document.vips.map(({ name }) => name),
    ['v1', 'v2'],
  )
})

test('a virtual server is imported with scaled weights, its sorry server, persistence and check', (t) => {
  const { document, skipped } = imported(t, samples.lvs)
  t.deepEqual(skipped, [])
  t.like(document.listeners[0], { vip: 'one', address: undefined, port: 80, protocol: 'tcp' })
  t.like(document.pools[0], {
    balance: 'least-connections',
    persistence: { type: 'source', ttl: '50s' },
    healthCheck: {
      type: 'http',
      path: '/up',
      host: 'www.example.com',
      expectStatus: '200,204',
      interval: '6s',
      timeout: '1500ms',
      fall: 4,
    },
    members: [
      { port: 8080, weight: 256, maxConnections: 50, checkPort: undefined },
      { weight: 64, checkPort: 81 },
      { backup: true },
    ],
  })
})

test('an address group, rr without weights, and a DNS check are imported', (t) => {
  const { listeners, pools } = imported(t, samples.direct).document
  t.deepEqual(
    listeners.map(({ protocol, address }) => `${protocol} ${address}`),
    ['udp 192.0.2.10', 'udp 192.0.2.11'],
  )
  t.like(pools[0], {
    balance: 'round-robin',
    members: [{ port: 53, weight: 1 }],
    healthCheck: { type: 'udp', fall: 4 },
  })
  t.is(pools[0]!.healthCheck.send!.replaceAll('\\x', ''), '6863010000010000000000000261620263640000010001')
})

test('direct routing keeps the port of the virtual server', (t) => {
  const { pools } = imported(t, server('lb_kind DR', block('real_server 192.0.2.21 81', block('TCP_CHECK')))).document
  t.like(pools[0]!.members[0], { port: 80, checkPort: 81 })
})

const onVip = (...lines: string[]): string => instance('one', 1, '192.0.2.10') + server(...lines)
const realServer = (...lines: string[]): string => block('real_server 192.0.2.21 80', ...lines)

test('DR and TUN become forward: direct', (t) => {
  for (const [line, encapsulation] of [
    ['lb_kind DR', undefined],
    ['lb_kind TUN', 'ipip'],
    ['lvs_method TUN type ipip', 'ipip'],
  ] as const) {
    const { document, notes, skipped } = imported(t, onVip(line, 'lb_algo wrr', realServer('weight 3')))
    t.is(document.listeners[0]!.forward, 'direct', line)
    t.is(document.listeners[0]!.direct?.encapsulation, encapsulation, line)
    t.like(document.pools[0], { balance: 'round-robin', members: [{ port: 80, weight: 3 }] })
    t.deepEqual([skipped, notes.filter(({ why }) => /proxies/.test(why))], [[], []])
  }
})

test('settings that forward: direct does not have are reported', (t) => {
  const text = onVip('lb_kind DR', 'lb_algo wlc', 'persistence_timeout 50', realServer('uthreshold 9'))
  const { document, notes } = imported(t, text)
  t.like(document, { listeners: [{ forward: 'direct' }], pools: [{ balance: 'hash', persistence: undefined }] })
  t.deepEqual(
    notes.map(({ whyCoded }) => whyCoded?.code).filter((code) => code?.startsWith('keepalived.direct')),
    ['keepalived.directScheduler', 'keepalived.directPersistence', 'keepalived.directThreshold'],
  )
})

test('a virtual server that cannot use forward: direct is proxied, with a note', (t) => {
  for (const text of [
    server('lb_kind DR', realServer()),
    onVip('lb_kind DR', realServer(), block('real_server 192.0.2.22 80', 'lvs_method NAT')),
    onVip('lvs_method TUN type gue port 6080', realServer()),
    onVip('lb_kind TUN', block('real_server 2001:db8::21 80', 'weight 1')),
    onVip('lb_kind DR', realServer(), 'sorry_server 127.0.0.1 80'),
  ]) {
    const { document, notes } = imported(t, text)
    t.is(document.listeners[0]!.forward, undefined, text)
    t.true(
      notes.some(({ why }) => why.startsWith('`forward: direct` needs')),
      text,
    )
  }
})

test('further URLs and checkers become additional checks', (t) => {
  const checkers = [httpGet(block('url', 'path /db')), block('TCP_CHECK', 'connect_port 81')]
  const { document, skipped } = imported(t, server(block('real_server 192.0.2.21 80', ...checkers)))
  t.like(document.pools[0], { healthCheck: { path: '/up' }, additionalChecks: [{ path: '/db' }, { port: 81 }] })
  t.deepEqual(skipped, [])
})

test('an untranslated check that may select by role disables the members', (t) => {
  for (const checker of [
    block('MISC_CHECK', 'misc_path "/opt/is_primary.sh a"'),
    block('HTTP_GET', block('url', 'regex replica', 'regex_no_match')),
  ]) {
    const { document, notes } = imported(
      t,
      server(block('real_server 192.0.2.21 80', httpGet()), block('real_server 192.0.2.22 80', checker)),
    )
    t.true(notes[0]!.blocks)
    t.deepEqual(
      document.pools[0]!.members.map(({ state }) => state),
      ['disabled', 'disabled'],
    )
  }
})

test('an unknown statement or argument anywhere is reported', (t) => {
  for (const sample of [samples.master, samples.groups, samples.lvs, samples.direct]) {
    const lines = sample.split('\n')
    for (const [at, line] of lines.entries()) {
      if (line.startsWith('auth')) continue
      const changes = [
        `${line}\nnovel 1`,
        ...(/^[^{}!]+$/.test(line) && !line.startsWith('virtual_router_id') ? [`${line} novel`] : []),
      ]
      for (const change of changes) {
        const { skipped } = imported(t, lines.with(at, change).join('\n'))
        t.true(
          skipped.some((text) => text.includes('novel')),
          change,
        )
      }
    }
  }
})

test('with a proxy’s file, listeners on the address of a VIP use it, and notes name their file', (t) => {
  const haproxy =
    'listen a\n bind 192.0.2.10:80\n server a 192.0.2.21:80\nlisten b\n bind 192.0.2.2:80\n server a 192.0.2.21:80\n'
  const keepalived = { name: 'k.conf', text: `${samples.master}include more.conf\n`, files: noFiles }
  const { document, notes } = imported(t, haproxy, { keepalived })
  t.deepEqual(
    document.listeners.map(({ vip, address }) => [vip, address]),
    [
      ['vi-1', undefined],
      [undefined, '192.0.2.2'],
    ],
  )
  t.like(notes.at(-1), { kind: 'skipped', file: 'k.conf', text: 'include more.conf' })
  t.regex(imported(t, 'global\n', { keepalived }).nothingToServe!, /no listener was imported/)
})

test('broken or endless texts are refused with their line', (t) => {
  const why = (text: string): string => convert(text, 'keepalived') as string
  t.is(why('\nvrrp_instance a {\n'), 'line 2: the block vrrp_instance has no closing brace')
  t.is(why('}'), 'line 1: this closing brace has no block')
  t.regex(why('$A=${A}x\n$A'), /^line 2: .* nested more than 16 deep/)
  t.regex(why('~SEQ(A, 999999999) '), /^line 1: the text is too large/)
})

test('older syntax is accepted: a sync group without `group`, and `host` of SMTP_CHECK', (t) => {
  const text =
    block('vrrp_sync_group g', 'a', 'b') +
    instance('a', 1, '192.0.2.10') +
    instance('b', 2, '192.0.2.11') +
    server(block('real_server 192.0.2.21 80', block('SMTP_CHECK', block('host', 'connect_port 25'))))
  const { document, skipped } = imported(t, text)
  t.deepEqual([skipped, document.vips.map(({ group }) => group)], [[], [undefined, undefined]])
  t.like(document.pools[0], { healthCheck: { type: 'smtp' }, members: [{ checkPort: 25 }] })
})

test('an IPv6 address range is expanded, and a real server at the virtual address is left out', (t) => {
  const servers = [block('real_server 2001:db8::a 80'), block('real_server 2001:db8::20 80')]
  const { document, skipped } = imported(
    t,
    block('virtual_server_group g', '2001:db8::9-a 80') + block('virtual_server group g', ...servers),
  )
  t.deepEqual(
    document.listeners.map(({ address }) => address),
    ['2001:db8::9', '2001:db8::a'],
  )
  t.deepEqual([skipped, document.pools[0]!.members.length], [['real_server 2001:db8::a 80'], 1])
})

const real = (host: number, ...lines: string[]): string => block(`real_server 10.0.0.${host} 80`, ...lines)

test('bug: the connect_ip of one server does not decide the health of the others', (t) => {
  const checkOf = (...targets: string[]) => {
    const checks = (target: string): string[] => [httpGet(target), block('TCP_CHECK', target)]
    const text = server(...targets.map((target, i) => real(i + 1, ...checks(target))))
    const { healthCheck, additionalChecks } = imported(t, text).document.pools[0]!
    return [healthCheck, ...additionalChecks!].map(({ address }) => address)
  }
  t.deepEqual(checkOf('connect_ip 10.9.0.1', 'connect_ip 10.9.0.2'), [undefined, undefined])
  t.deepEqual(checkOf('connect_ip 10.9.0.1', ''), [undefined, undefined])
  t.deepEqual(checkOf('connect_ip 10.9.0.1', 'connect_ip 10.9.0.1'), ['10.9.0.1', '10.9.0.1'])
})

test('bug: members with a FILE_CHECK are disabled, because the file may select them by role', (t) => {
  const { document, notes } = imported(
    t,
    server(real(1, block('FILE_CHECK', 'track_file primary')), real(2, httpGet())),
  )
  t.like(document.pools[0]!.members, [{ state: 'disabled' }, { state: 'disabled' }])
  t.true(notes.some(({ blocks }) => blocks))
})
