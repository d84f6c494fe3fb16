/** Tests which alarm destinations are accepted, and the errors for the others. */
import test from 'ava'
import { certificateNamesOf } from '../schema/certificate-names.ts'
import { validateDocument } from '../validate.ts'

const webhook = { name: 'chat', url: 'https://hooks.example.com:8443/T0/B1?x=1' }
const mail = {
  name: 'people',
  host: 'mail.example.com',
  port: 587,
  from: 'haechi@example.com',
  to: ['ops@example.com'],
}
const syslog = { name: 'logs', host: '2001:db8::1', port: 514 }

test('valid alarm destinations are accepted and get their defaults', (t) => {
  const alarms = {
    webhooks: [webhook, { name: 'six', url: 'http://[2001:db8::2]:80/' }],
    mail: [{ ...mail, user: 'a', password: 'b c', authority: 'own' }],
    syslog: [syslog],
  }
  const result = validateDocument({ haechi: 1, alarms })
  if (!result.ok) return t.fail(JSON.stringify(result.problems))
  t.like(result.document.alarms?.mail[0], { security: 'starttls', minimumSeverity: 'warning' })
  t.like(result.document.alarms?.syslog[0], { transport: 'udp', facility: 16 })
  t.deepEqual(
    certificateNamesOf(result.document).map(({ field, name, kind }) => [field, name, kind]),
    [['/alarms/mail/0/authority', 'own', 'authority']],
  )
})

const faults: readonly (readonly [what: string, alarms: object, field: string, message: RegExp])[] = [
  [
    'a heartbeat to PagerDuty',
    { webhooks: [{ ...webhook, format: 'pagerduty', routingKey: 'a'.repeat(32), heartbeatInterval: '1m' }] },
    '/alarms/webhooks/0/heartbeatInterval',
    /would open an incident/,
  ],
  [
    'a heartbeat to Alertmanager',
    { webhooks: [{ ...webhook, format: 'alertmanager', heartbeatInterval: '1m' }] },
    '/alarms/webhooks/0/heartbeatInterval',
    /would open an incident/,
  ],
  [
    'a heartbeat every second',
    { mail: [{ ...mail, heartbeatInterval: '1s' }] },
    '/alarms/mail/0/heartbeatInterval',
    /10s/,
  ],
  ['framing over UDP', { syslog: [{ ...syslog, framing: 'newline' }] }, '/alarms/syslog/0/framing', /only used with/],
  [
    'a password in an address',
    { webhooks: [{ ...webhook, url: 'https://a:b@example.com/' }] },
    '/alarms/webhooks/0/url',
    /without credentials/,
  ],
  [
    'another scheme',
    { webhooks: [{ ...webhook, url: 'file:///etc/passwd' }] },
    '/alarms/webhooks/0/url',
    /expected a URL/,
  ],
  [
    'a port that there is not',
    { webhooks: [{ ...webhook, url: 'https://example.com:99999/' }] },
    '/alarms/webhooks/0/url',
    /port from 1 to 65535/,
  ],
  [
    'an authority for http',
    { webhooks: [{ ...webhook, url: 'http://example.com/', authority: 'own' }] },
    '/alarms/webhooks/0/authority',
    /has no effect with an http URL/,
  ],
  [
    'one name twice',
    { mail: [mail], syslog: [{ ...syslog, name: 'people' }] },
    '/alarms/syslog/0/name',
    /taken already, by \/alarms\/mail\/0/,
  ],
  ['nobody to write to', { mail: [{ ...mail, to: [] }] }, '/alarms/mail/0/to', /at least one/],
  [
    'a command for the mail server',
    { mail: [{ ...mail, to: ['a@b.c>\r\nDATA'] }] },
    '/alarms/mail/0/to/0',
    /e-mail address/,
  ],
  ['a user without a password', { mail: [{ ...mail, user: 'a' }] }, '/alarms/mail/0/password', /together/],
  [
    'a password in clear',
    { mail: [{ ...mail, user: 'a', password: 'b', security: 'none' }] },
    '/alarms/mail/0/security',
    /not sent in clear/,
  ],
]
for (const [what, alarms, field, message] of faults) {
  test(`refused: ${what}`, (t) => {
    const result = validateDocument({ haechi: 1, alarms })
    const found = result.ok ? undefined : result.problems.find((problem) => problem.field === field)
    t.regex(found?.message ?? JSON.stringify(result), message)
  })
}

test('an invalid secret is not quoted in the error', (t) => {
  const result = validateDocument({ haechi: 1, alarms: { webhooks: [{ ...webhook, secret: 'höchst geheim' }] } })
  t.regex(JSON.stringify(result), /webhooks\/0\/secret/)
  t.notRegex(JSON.stringify(result), /geheim/)
})

test('an invalid PagerDuty key is not quoted in the message', (t) => {
  const pagerDuty = { ...webhook, format: 'pagerduty', routingKey: 'hush-hush\n' }
  const result = JSON.stringify(validateDocument({ haechi: 1, alarms: { webhooks: [pagerDuty] } }))
  t.regex(result, /webhooks\/0\/routingKey/)
  t.notRegex(result, /hush/)
})
