/**
 * What the last release made public stays: nothing disappears, no input becomes required, no default changes and no
 * limit shrinks, unless the changelog gives the upgrade step.
 */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { fieldLevels, type FieldLevel } from '../../node/config/levels.ts'
import { scriptDeclarations } from '../../node/features/scripts/declarations.ts'
import { mibText } from '../../node/features/snmp/mib/text.ts'
import { commandLevel } from '../../node/state/level.ts'
import { previousRelease } from './checkout.ts'
import { addedFields, breakingChanges, schemaFacts, type Entry, type Schema, type Surface } from './facts.ts'
import { mibEntries } from './mib.ts'
import { scriptApiEntries } from './script-api.ts'
import { collectSurface } from './surface.ts'
import { upgradeNotesSince } from './upgrade-steps.ts'

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')
const newest: Surface = JSON.parse(read(`./surfaces/${previousRelease}.json`))
const upgradeNotes = upgradeNotesSince(read('../../CHANGELOG.md'), previousRelease)
const current = await collectSurface()

test('each breaking change since the last release has its upgrade step in the changelog', (t) => {
  t.deepEqual(readdirSync(new URL('./surfaces/', import.meta.url)), [`${previousRelease}.json`])
  const changes = breakingChanges(newest, current, upgradeNotes)
  t.is(changes.length, 0, `Changes that the upgrade notes do not name:\n${changes.join('\n')}`)
})

test('a configuration field that the last release lacks has the current command level', (t) => {
  const rules = fieldLevels.filter(({ level }) => level === commandLevel)
  const pathOf = ({ field }: FieldLevel): string => field.slice(1).replaceAll('/[]', '[]').replaceAll('/', '.')
  const withLevel = rules.map(pathOf)
  // A field that has become an object has its level whatever it contains.
  const objects = rules.filter(({ when, value }) => (when ?? value) === undefined).map(pathOf)
  const added = addedFields(newest, current, 'configuration')
  t.deepEqual(
    added.filter((path) => !withLevel.includes(path) && !objects.some((one) => path.startsWith(`${one}.`))),
    [],
  )
})

/** What the guard reports of these subjects, without the changes that the current code has made to them. */
function changesSinceRelease(entries: readonly Entry[]): string[] {
  const released = entries.filter(([subject]) => subject in newest).map(([subject]) => [subject, newest[subject]])
  const made = breakingChanges(Object.fromEntries(released), current)
  return breakingChanges(Object.fromEntries(released), Object.fromEntries(entries)).filter((one) => !made.includes(one))
}

for (const [subject, path] of [
  ['configuration', 'cacheStore.disk'],
  ['configuration', 'pools[].sourceAddresses'],
  ['terraform haechi_pool', 'source_addresses'],
  ['terraform provider', 'retry_seconds'],
  ['names', 'haechi_monitor_up'],
  ['configuration', 'outboundProxy'],
  ['appliance settings', 'network.allowedSources'],
  ['limits', 'grants.grants'],
  ['defaults', 'syslog.tlsPort'],
  ['configuration', 'listSources'],
  ['limits', 'rules.perList'],
  ['defaults', 'failedRequests.retentionDays'],
] as const) {
  test(`removing ${path} from the subject "${subject}" is reported`, (t) => {
    const facts = current[subject]!.filter((fact) => !fact.startsWith(path))
    t.deepEqual(changesSinceRelease([[subject, facts]]), [`${subject}: ${path} was removed`])
  })
}

test('a MIB enumeration may grow at its end, but no label or object may get another number', (t) => {
  const changes = (from: string, to: string): string[] => changesSinceRelease(mibEntries(mibText().replace(from, to)))
  t.deepEqual(changes('witness(2)', 'witness(2), other(3)'), [])
  t.deepEqual(changes('witness(2)', 'other(2), witness(3)'), ['MIB haechiNodeRole: syntax lost the value "witness(2)"'])
  t.deepEqual(changes('{ haechiCluster 1 }', '{ haechiCluster 99 }'), [
    'MIB haechiClusterId: oid lost the value "haechiCluster 1"',
  ])
})

test('the script API may gain optional arguments, but may not lose a member or require more', (t) => {
  const changes = (from: string, to: string): string[] =>
    changesSinceRelease(scriptApiEntries(scriptDeclarations.replace(from, to)))
  t.deepEqual(changes('amount?: number', 'amount?: number | bigint, labels?: Record<string, string>'), [])
  t.deepEqual(changes('amount?:', 'amount:'), ['script Haechi: count.argument(2) is now required'])
  t.deepEqual(changes('usePool(', 'selectPool('), ['script ProxyRequest: usePool was removed'])
  t.deepEqual(changes('  path:', '  readonly path:'), ['script ProxyRequest: path lost the type writable'])
})

test('added fields are listed without their contents', (t) => {
  const released = { input: ['pools:array', 'pools[]:object'] }
  const later = {
    input: [...released.input, 'pools[].tls:object', 'pools[].tls.name:string', 'maps:array', 'maps[]:object'],
  }
  t.deepEqual(addedFields(released, later, 'input'), ['pools[].tls', 'maps'])
})

const text: Schema = { type: 'string' }
const object = (properties: Record<string, Schema>, ...required: string[]): Schema => ({
  type: 'object',
  properties,
  required,
})

function inputChanges(before: Schema, after: Schema): string[] {
  return breakingChanges({ input: schemaFacts(before, 'input') }, { input: schemaFacts(after, 'input') })
}

test('a removed subject is reported without its parts', (t) => {
  const released = { 'route GET /a': [], 'route GET /a response 200': ['id:string'], 'route GET /a/b': [] }
  t.deepEqual(breakingChanges(released, { 'route GET /a/b': [], 'route GET /c': [] }), ['route GET /a was removed'])
})

test('removed fields, removed values and changed types are reported', (t) => {
  const before = object({
    list: { type: 'array', items: object({ tls: object({ name: text }) }) },
    mode: { enum: ['a', 'b'] },
    port: text,
  })
  const after = object({
    list: { type: 'array', items: object({}) },
    mode: { enum: ['a', 'c'] },
    port: { type: 'integer' },
  })
  t.deepEqual(inputChanges(before, after), [
    'input: list[].tls was removed',
    'input: mode lost the value "b"',
    'input: port lost the type string',
  ])
})

test('a newly required input is reported, whether the field is old or new', (t) => {
  t.deepEqual(inputChanges(object({ a: text }), object({ a: text, b: text }, 'a', 'b')), [
    'input: a is now required',
    'input: b is now required',
  ])
})

test('additions and wider inputs pass', (t) => {
  const before = object({ mode: { enum: ['a'] }, name: text, target: object({ host: text }, 'host') }, 'name')
  const after = object(
    {
      mode: text,
      name: text,
      target: { anyOf: [object({ host: text }, 'host'), object({ path: text }, 'path')] },
      defaulted: { type: 'string', default: '' },
      optional: object({ id: text }, 'id'),
    },
    'defaulted',
  )
  t.deepEqual(inputChanges(before, after), [])
})

test('a response may gain a required field, but a required field may not become optional', (t) => {
  const subject = 'route GET /a response 200'
  const changes = breakingChanges({ [subject]: ['a:string', 'a!'] }, { [subject]: ['a:string', 'b:string', 'b!'] })
  t.deepEqual(changes, [`${subject}: a is no longer always present`])
})

test('a shared schema is compared by its content, and a change to it is reported once', (t) => {
  const released = {
    'route PUT /a request': ['>Pool'],
    'route PUT /b request': ['[]>Pool'],
    'schema Pool': [':object', 'name:string'],
  }
  t.deepEqual(breakingChanges(released, { ...released, 'route PUT /a request': [':object', 'name:string'] }), [])
  t.deepEqual(breakingChanges(released, { ...released, 'schema Pool': [':object'] }), ['schema Pool: name was removed'])
  const stricter = { ...released, 'schema Pool': [':object', 'name:string', 'name!'] }
  t.deepEqual(breakingChanges(released, stricter), ['route PUT /a request: name is now required'])
})

test('a changed or removed default is reported', (t) => {
  const before = object({ a: { type: 'integer', default: 2 }, b: { type: 'string', default: '5s' }, c: text })
  const after = object({ a: { type: 'integer', default: 3 }, b: text, c: { type: 'string', default: '' } })
  t.deepEqual(inputChanges(before, after), [
    'input: the default of a changed from 2 to 3',
    'input: the default of b changed from "5s" to none',
  ])
})

test('a limit may only grow', (t) => {
  const narrow = object({
    port: { type: 'integer', minimum: 1, maximum: 1024 },
    list: { type: 'array', maxItems: 8, items: { type: 'string', maxLength: 63 } },
  })
  const wide = object({
    port: { type: 'integer', minimum: 0, maximum: 65535 },
    list: { type: 'array', maxItems: 16, items: text },
  })
  t.deepEqual(inputChanges(narrow, wide), [])
  t.deepEqual(inputChanges(wide, narrow), [
    'input: list[] has a new limit: maxLength 63',
    'input: the maxItems of list changed from 16 to 8',
    'input: the maximum of port changed from 65535 to 1024',
    'input: the minimum of port changed from 0 to 1',
  ])
})

test('a new field, or a new variant of a field, may have limits', (t) => {
  const list: Schema = { type: 'array', maxItems: 4 }
  t.deepEqual(inputChanges(object({ a: text }), object({ a: { anyOf: [text, list] }, b: list })), [])
})

test('a stream message may gain a field, but may not lose one', (t) => {
  const subject = 'stream /events sends vip'
  const released = { [subject]: ['name:string', 'name!', 'error:string', 'error!'] }
  t.deepEqual(breakingChanges(released, { [subject]: ['name:string', 'group:string', 'group!'] }), [
    `${subject}: error was removed`,
    `${subject}: name is no longer always present`,
  ])
})
