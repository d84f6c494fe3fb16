/** Collectors as they are typed and imported. Nothing is sent. */
import test from 'ava'
import { convert } from '../../import/import.ts'
import { validateDocument } from '../../config/validate.ts'
import { syslogRules } from './rules.ts'

const validated = (more: object) =>
  validateDocument({ haechi: 1, syslog: { collectors: [{ name: 'a', host: '::1', ...more }] } })

test('a setting that cannot work is refused at its field', (t) => {
  const mistakes = {
    host: { host: 'localhost:514' },
    authority: { authority: 'ca' },
    framing: { transport: 'udp', framing: 'newline' },
    systemLevel: { system: false, systemLevel: 'warn' },
    access: { access: false, audit: false, system: false },
  }
  for (const [field, more] of Object.entries(mistakes))
    t.like(validated(more), { problems: [{ field: `/syslog/collectors/0/${field}` }] })
})

test('logs that would not arrive are reported', (t) => {
  const { document } = validated({ transport: 'udp', audit: true })
  const problems = [...syslogRules.warnings(document), ...syslogRules.standaloneErrors(document)]
  t.deepEqual(
    problems.map(({ field }) => field.split('/').at(-1)),
    ['access', 'transport', 'audit'],
  )
})

test('HAProxy’s log targets become collectors, and a ring is reported', (t) => {
  const { document, notes } = convert(
    `global
      log /dev/log local0
      log 127.0.0.2 len 4096 format rfc5424 local2
      log tcp@[::1]:601 daemon warning
      log ring@buffer local0
    listen web
      bind 127.0.0.1:80
      log global
      log udp@127.0.0.2:514 local2 err
      server a 127.0.0.1:81`,
    'haproxy',
  )
  t.like(document.syslog.collectors, [
    { host: '127.0.0.2', transport: 'udp', facility: 18, access: true, systemLevel: 'info', maxMessageBytes: 4096 },
    { host: '::1', port: 601, transport: 'tcp', framing: 'newline', facility: 3, access: false, systemLevel: 'warn' },
  ])
  t.is(document.syslog.collectors.length, 2)
  t.like(
    notes.filter(({ kind }) => kind === 'skipped'),
    [{ line: 5 }],
  )
})

test('nginx’s access and error logs share a collector, and a Unix socket is reported', (t) => {
  const { document, notes } = convert(
    `error_log syslog:server=127.0.0.2:5514 warn;
    error_log syslog:server=unix:/dev/log;
    http { server {
      access_log syslog:tag=web,server=127.0.0.2:5514,facility=local7 combined;
      location / { proxy_pass http://127.0.0.1:81; }
    } }`,
    'nginx',
  )
  t.like(document, {
    syslog: { collectors: [{ port: 5514, facility: 23, access: true, audit: false, systemLevel: 'warn' }] },
    listeners: [{ accessLog: { format: 'combined' } }],
  })
  t.like(
    notes.filter(({ kind }) => kind === 'skipped'),
    [{ line: 2 }],
  )
})
