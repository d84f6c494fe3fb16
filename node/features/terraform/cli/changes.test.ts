/** Renames, shifted lists, deletions and replacements, in the orders in which Terraform may send them. */
import test from 'ava'
import type { SchemaNode } from '../../../config/schema/complete.ts'
import { ConfigurationDocument } from '../../../config/schema/document.ts'
import type { Fields } from '../../../config/values/fields.ts'
import { resourceKinds } from '../mapping.ts'
import { blockedEdits, prematureEdits } from './apply-order.ts'
import { Draft } from './draft.ts'
import { listOf, type Edit } from './edit.ts'
import { PlanRules } from './plan-rules.ts'
import { decodePrivate, encodePrivate } from './private-state.ts'
import { referenceFields, withReferencesRenamed } from './references.ts'

const edit = (list: string, values?: Fields, wanted?: Fields): Edit => ({
  kind: resourceKinds.find((kind) => kind.list === list)!,
  prior: values && { values, fingerprint: '' },
  wanted,
})
const member = (name: string, port: number): Fields => ({ pool: 'web', name, address: '192.0.2.1', port })
const members = [member('a', 1), member('b', 2), member('c', 3)]
const listener = { name: 'front', pool: 'web' }
const document = { pools: [{ name: 'web', members }], listeners: [listener] }

const orders = (edits: readonly Edit[]): Edit[][] =>
  edits.length === 0
    ? [[]]
    : edits.flatMap((one, at) => orders(edits.toSpliced(at, 1)).map((rest) => [one].concat(rest)))

function textFields({ items, properties, type }: SchemaNode, path: string): string[] {
  if (items !== undefined) return textFields(items, path)
  if (properties === undefined) return type === 'string' ? [path.slice(1)] : []
  return Object.entries(properties).flatMap(([field, schema]) => textFields(schema, `${path}.${field}`))
}

test('a rename rewrites every field that is named like a reference', (t) => {
  const fields = textFields(ConfigurationDocument as unknown as SchemaNode, '')
  const named = fields.filter((field) => /\.(vip|pool|poolMap|listeners?|(trusted|allow|deny)Lists)$/.test(field))
  t.deepEqual(
    named.filter((field) => !referenceFields.has(field)),
    [],
  )
})

const withNames = (pool: string, map: string): Fields => ({
  listeners: [{ name: 'web', routes: [{ name: 'web', pool, poolMap: map, respond: { body: `\${map.${map}}` } }] }],
  maps: [
    { name: 'pools', default: pool },
    { name: 'texts', default: 'web' },
  ],
})

test('a rename reaches pool maps and variables, but not equal texts', (t) => {
  t.deepEqual(withReferencesRenamed(withNames('web', 'pools'), 'pools/web', 'new'), withNames('new', 'pools'))
  t.deepEqual(withReferencesRenamed(withNames('web', 'pools'), 'maps/pools', 'new'), withNames('web', 'new'))
})

test('removing the first server of a count list has the same result in every order', (t) => {
  for (const next of [[member('a', 2), member('b', 3)], members.slice(1)]) {
    for (const edits of orders(members.map((one, at) => edit('members', one, next[at])))) {
      const draft = new Draft(document)
      t.is(blockedEdits(draft, edits, () => false).size, 0)
      for (const one of edits) draft.apply(one)
      const result = listOf(listOf(draft.document, 'pools')[0], 'members').toSorted((a, b) =>
        a.name.localeCompare(b.name),
      )
      t.deepEqual(
        result,
        next.map(({ pool: _pool, ...fields }) => fields),
      )
    }
  }
})

test('a member of another writer is not displaced, and a creation takes no existing name', (t) => {
  const shift = [edit('members', members[0], member('a', 2)), edit('members', members[1], member('b', 3))]
  t.is(blockedEdits(new Draft(document), shift, () => false).size, 2)
  t.is(blockedEdits(new Draft(document), shift, () => true).size, 0)
  t.is(blockedEdits(new Draft(document), [edit('members', undefined, members[0])], () => true).size, 1)
})

test('traffic waits for the first member of its new pool', (t) => {
  const move = edit('listeners', listener, { ...listener, pool: 'new' })
  const base = new Draft({ ...document, pools: [...document.pools, { name: 'new' }] })
  const draft = new Draft(base.document)
  draft.apply(move)
  t.deepEqual(prematureEdits(base, draft.document, [move]), [move])
  draft.apply(edit('members', undefined, { ...members[0], pool: 'new' }))
  t.deepEqual(prematureEdits(base, draft.document, [move]), [])
})

test('a plan that cannot be applied safely is refused in every order', (t) => {
  const [deletion, unchanged] = [edit('pools', { name: 'web' }), edit('listeners', listener, listener)]
  const plans: readonly (readonly [RegExp, ...Edit[]])[] = [
    [/still refers/, deletion, unchanged],
    [/old name/, edit('pools', { name: 'web' }, { name: 'new' }), unchanged],
    [/`moved`/, deletion, edit('pools', undefined, { name: 'web' })],
    [
      /lose its members/,
      deletion,
      edit('members', members[0]),
      edit('listeners', listener, { ...listener, pool: 'new' }),
    ],
    [/Two resources/, edit('members', members[0], member('a', 2)), edit('members', members[1], members[1])],
  ]
  for (const [message, ...plan] of plans) {
    for (const [last, ...others] of orders(plan)) {
      const rules = new PlanRules(document)
      for (const one of others) rules.add(one)
      t.throws(() => rules.add(last!), { message })
    }
  }
})

test('the private state of release 0.3 is read and written unchanged', (t) => {
  for (const fingerprint of ['', 'unconfirmed', '0f'.repeat(32)]) {
    t.deepEqual(decodePrivate(fingerprint), { fingerprint })
    t.is(encodePrivate({ fingerprint }), fingerprint)
  }
})
