/** BIG-IP pools with their nodes, monitors, persistence and source translation. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { noFiles } from '../../draft/files.ts'
import { Context, Shared, type Virtual } from '../file/context.ts'
import { F5Config, type F5Object } from '../file/objects.ts'
import { parseObjects } from '../file/parse.ts'
import { poolFor } from './pools.ts'
import { sourceTranslation } from './source-translation.ts'

const oneMember = 'members { 10.0.0.1:http { } }'

/** Translates the pool of one virtual server. In the texts, `;` stands for a new line. */
function imported({ pool = oneMember, virtual: settings = '', more = '' }) {
  const text = `ltm virtual /Common/v {;pool web;${settings};};ltm pool /Common/web {;${pool};};${more};`
  const config = new F5Config(parseObjects(text.replaceAll(';', '\n')) as F5Object[])
  const context = new Context(new Shared(config, noFiles))
  const object = config.objects[0]!
  const virtual: Virtual = {
    object,
    protocol: 'http',
    address: '10.0.0.100',
    routeDomain: 0,
    port: 80,
    poolSettings: {},
  }
  poolFor('web', object, virtual, context)
  const listener = sourceTranslation(virtual, context)
  const result = validateDocument(context.draft.document())
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const { pools, vips } = result.document
  return { ...pools[0]!, vips, listener, isLocked: context.isLocked, notes: JSON.stringify(context.draft.notes) }
}

test('ratios and priority groups count only where the pool turns them on', (t) => {
  const members =
    'members {;10.0.0.1:80 {;ratio 1000;priority-group 5;};2001:db8::1.443 {;ratio 500;priority-group 10;};}'
  t.like(imported({ pool: members }).members, [
    { weight: 1, priority: undefined },
    { address: '2001:db8::1', port: 443 },
  ])
  t.like(imported({ pool: `${members};load-balancing-mode ratio-member;min-active-members 2` }), {
    minimumMembers: 2,
    members: [
      { weight: 2, priority: 1 },
      { weight: 1, priority: undefined },
    ],
  })
})

test('a member takes the address, limit and state of its node', (t) => {
  const { members } = imported({
    pool: 'members {;a:80 {;connection-limit 9;};b:80 {;session user-disabled;};_auto_10.0.0.7:80 { };}',
    more: 'ltm node a {;address 10.0.0.5;connection-limit 4;state user-down;};ltm node b {;fqdn {;name app.example.com;};}',
  })
  t.is(members.length, 2)
  t.like(members, [
    { address: '10.0.0.5', maxConnections: 4, state: 'disabled' },
    { address: 'app.example.com', state: 'drain' },
  ])
})

test('an unknown property of a pool or a member locks', (t) => {
  t.false(imported({}).isLocked)
  t.true(imported({ pool: 'new-guard on' }).isLocked)
  t.true(imported({ pool: 'members {;10.0.0.1:80 {;new-guard on;};}' }).isLocked)
})

const monitored = (settings: string, rule = 'm') =>
  imported({ pool: `${oneMember};monitor ${rule}`, more: `ltm monitor http m {;defaults-from http;${settings};}` })

test('monitors inherit from the built-in ones, and recv sees the whole response', (t) => {
  t.is(imported({}).healthCheck.type, 'none')
  t.like(monitored('').healthCheck, { type: 'http', expectStatus: '200-599', interval: '5s', fall: 3, rise: 1 })
  t.like(monitored('', '/Common/https_443').healthCheck, { type: 'https', port: 443 })
  const send = String.raw`GET /up HTTP/1.1\r\nHost: shop\r\n`
  t.like(monitored(`send "${send}";recv "200 OK";destination *.81`).healthCheck, {
    path: '/up',
    host: 'shop',
    expectStatus: '200',
    port: 81,
  })
  t.deepEqual(monitored(`send "${send}";recv ready`).healthCheck.steps, [
    { send: `${send}\\r\\n`, pattern: '(?i)ready' },
  ])
  t.like(monitored('', 'gateway_icmp and m'), { additionalChecks: [{ type: 'tcp' }], minimumChecks: undefined })
  t.like(monitored('', 'min 1 of { tcp m }'), { additionalChecks: [{ type: 'tcp' }], minimumChecks: 1 })
  for (const settings of ['recv down;reverse enabled', 'recv up;recv-disable standby'])
    t.regex(monitored(settings).notes, /decides which members get traffic/)
  t.like(monitored('recv down;reverse enabled').healthCheck, { type: 'tcp', steps: undefined })
  t.like(monitored('', 'inband').passiveHealth, { failures: 3 })
})

test('the credentials of a monitor reach neither the notes nor the document', (t) => {
  for (const settings of ['username u;password hunter2', String.raw`send "GET / HTTP/1.0\r\nAuthorization: hunter2"`]) {
    t.notRegex(JSON.stringify(monitored(settings)), /hunter2/)
    t.regex(monitored(settings).notes, /port only/)
  }
})

const persisted = (name: string, more = '') => imported({ virtual: `persist {;${name} {;default yes;};}`, more })
const universal = (commands: string) =>
  persisted('p', `ltm persistence universal p {;rule r;};ltm rule r {;when HTTP_REQUEST {;${commands};};}`)

test('the persistence of the virtual server goes to its pool', (t) => {
  t.like(persisted('/Common/source_addr').persistence, { type: 'source', ttl: '3m' })
  t.like(persisted('cookie').persistence, { type: 'cookie', cookieName: 'BIGipServerweb' })
  t.is(persisted('p', 'ltm persistence cookie p {;expiration 1:2:0:0;}').persistence?.cookie.maxAge, '26h')
  t.like(universal('persist uie [HTTP::cookie "SID"]'), {
    isLocked: false,
    persistence: { type: 'app-cookie', cookieName: 'SID' },
  })
  t.true(universal('persist uie [HTTP::cookie SID];reject').isLocked)
})

test('automap is the ordinary mode, none is transparent, and a SNAT pool floats', (t) => {
  t.deepEqual(imported({}).listener, { transparent: true })
  t.deepEqual(imported({ virtual: 'source-address-translation {;type automap;}' }).listener, {})
  t.deepEqual(imported({ more: 'ltm snat all {;automap;origins {;0.0.0.0/0 { };};}' }).listener, {})
  const virtual = 'source-address-translation {;pool out;type snat;}'
  t.true(imported({ virtual }).isLocked)
  t.like(imported({ virtual, more: 'ltm snatpool out {;members { /Common/10.0.0.50 10.0.0.51 };}' }), {
    sourceAddresses: ['10.0.0.50', '10.0.0.51'],
    vips: [{ address: '10.0.0.50' }, { address: '10.0.0.51' }],
  })
})

test("bug: the destination of one member's monitor does not decide the health of the others", (t) => {
  const more = [1, 2].map((n) => `ltm monitor http m${n} {;defaults-from http;destination 10.9.0.${n}:81;}`).join(';')
  const checkOf = (second: string) =>
    imported({ pool: `members {;10.0.0.1:80 {;monitor m1;};10.0.0.2:80 {;monitor ${second};};}`, more }).healthCheck
  t.like(checkOf('m2'), { type: 'http', address: undefined, port: undefined })
  t.like(checkOf('m1'), { address: '10.9.0.1', port: 81 })
})
