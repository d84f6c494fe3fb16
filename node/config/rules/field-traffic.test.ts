/** Where the fields of a pool apply: one annotation decides, for validation and for submission. */
import test from 'ava'
import { natPool } from '../../import/draft/layer4.ts'
import { Revision } from '../revision/revision.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import { httpTraffic } from '../schema/base/traffic.ts'
import { Pool } from '../schema/document.ts'
import { submissionErrors, warningsOf } from '../submission/submission.ts'
import { validateDocument } from '../validate.ts'

const listeners = {
  nat: { protocol: 'tcp', forward: 'nat' },
  direct: { protocol: 'tcp', forward: 'direct', memberPort: 'same' },
  tcp: { protocol: 'tcp' },
  udp: { protocol: 'udp' },
  http: { protocol: 'http' },
}
type Kind = keyof typeof listeners

const members = [{ name: 'm', address: '10.0.0.21', port: 80 }]

const check = (pool: object, kinds: readonly Kind[], more = {}) =>
  validateDocument({
    haechi: 1,
    vips: [{ name: 'v', address: '10.0.0.100' }],
    pools: [{ name: 'p', members, ...pool }],
    listeners: kinds.map((kind, at) => ({ name: kind, vip: 'v', port: 80 + at, pool: 'p', ...listeners[kind] })),
    ...more,
  })

function revisionOf(...parts: Parameters<typeof check>) {
  const checked = check(...parts)
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return new Revision(checked.document)
}

const fieldsOf = (problems: readonly { field: string }[]): string[] => problems.map(({ field }) => field)

/** 0.8.0 accepted each of these with kernel forwarding, where nothing reads them. */
const httpTuning = {
  serverIdleTimeout: '5s',
  retryOnBackup: false,
  maxIdleConnections: 3,
  abortOnClose: true,
  connectionReuse: 'never',
  keepAlive: '5s',
}

test('every field of a pool says which traffic uses it', (t) => {
  for (const [name, schema] of Object.entries(Pool.properties))
    t.truthy(annotationsOf(schema).appliesToTraffic?.length, `declare ${name} with forTraffic`)
})

test('HTTP requests use every field of a pool but the RDP token, which has a rule of its own', (t) => {
  const others = Object.entries(Pool.properties).filter(([, schema]) => {
    const { appliesToTraffic = [] } = annotationsOf(schema)
    return !httpTraffic.every((kind) => appliesToTraffic.includes(kind))
  })
  t.deepEqual(
    others.map(([name]) => name),
    ['rdpRoutingToken'],
  )
})

test('carryOver ties a field only to one that leads its group', (t) => {
  for (const [name, schema] of Object.entries(Pool.properties)) {
    const { carryOver } = annotationsOf(schema)
    if (typeof carryOver === 'object') t.is(annotationsOf(Pool.properties[carryOver.with]).carryOver, undefined, name)
  }
})

test('a switch or choice of a pool has a default or an implied value, which its plan gets', (t) => {
  for (const [name, schema] of Object.entries(Pool.properties))
    if (schema.type === 'boolean' || schema.anyOf !== undefined)
      t.not(schema.default ?? annotationsOf(schema).implied, undefined, name)
})

for (const [name, value] of Object.entries(httpTuning))
  test(`bug: ${name} is refused in a pool that only the kernel forwards to, unless it is stored already`, (t) => {
    for (const kind of ['nat', 'direct'] as const) {
      const stored = revisionOf({ [name]: value }, [kind])
      const field = `/pools/0/${name}`
      t.deepEqual(fieldsOf(submissionErrors(stored)), [field])
      t.deepEqual(fieldsOf(submissionErrors(stored, revisionOf({}, [kind]))), [field])
      t.deepEqual(submissionErrors(revisionOf({ [name]: value, minimumMembers: 2 }, [kind]), stored), [])
      t.deepEqual(fieldsOf(warningsOf(stored)), [field])
    }
  })

test('the refusal names the pool, its traffic and where the field applies', (t) => {
  t.is(
    submissionErrors(revisionOf({ abortOnClose: true }, ['nat']))[0]!.message,
    'has no effect, because the listeners of pool p are forward: nat; it applies to http, https. Leave it out',
  )
})

test('values that equal the default, and fields that health checks use, are accepted with kernel forwarding', (t) => {
  const pool = { serverIdleTimeout: '1m', retryOnBackup: true, abortOnClose: false, slowStart: '0s', protocol: 'http2' }
  t.deepEqual(warningsOf(revisionOf(pool, ['nat'])), [])
})

test('a shared pool keeps the settings that one of its listeners uses', (t) => {
  t.deepEqual(warningsOf(revisionOf(httpTuning, ['nat', 'http'])), [])
  const authProviders = { forward: [{ name: 'login', pool: 'p' }] }
  t.deepEqual(submissionErrors(revisionOf(httpTuning, ['nat'], { authProviders })), [])
  t.deepEqual(warningsOf(revisionOf(httpTuning, [])), [])
})

test('a shared pool may not have a setting that its forwarded listener would break', (t) => {
  for (const pool of [
    { tls: { enabled: true } },
    { sendProxyProtocol: 'v2' },
    { members: [{ ...members[0], maxConnections: 5 }] },
  ])
    t.regex(JSON.stringify(check(pool, ['http', 'nat'])), /listeners\/1\/pool.*not possible with `forward: nat`/)
})

test('a setting that a proxied listener does not read is a warning, and a limit is refused', (t) => {
  const revision = revisionOf({ keepAlive: '5s', retryDelay: '1s' }, ['udp'])
  t.deepEqual(submissionErrors(revision), [])
  t.deepEqual(fieldsOf(warningsOf(revision)), ['/pools/0/retryDelay', '/pools/0/keepAlive'])
  t.deepEqual(fieldsOf(warningsOf(revisionOf({ retryDelay: '1s' }, ['udp', 'tcp']))), [])
  t.deepEqual(fieldsOf(submissionErrors(revisionOf({ concurrencyLimit: {} }, ['tcp']))), ['/pools/0/concurrencyLimit'])
})

test('an imported pool for forward: nat loses what would be refused, and the report names it', (t) => {
  const notes: string[] = []
  const imported = { ...httpTuning, retries: 5, balance: 'least-connections', members }
  const pool = natPool(imported, { line: 1, text: '' }, { note: (_kind, _source, { text }) => notes.push(text) })
  t.deepEqual(warningsOf(revisionOf(pool, ['nat'])), [])
  for (const name of [...Object.keys(httpTuning), 'retries']) t.regex(notes.join(), new RegExp(name))
})
