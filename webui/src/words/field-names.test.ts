import test from 'ava'
import { fieldMetadata } from '../../../node/config/field-metadata.ts'
import { fieldLabels } from './catalogs/fields.ts'
import { describePath, describePointer } from './field-names.ts'

test('the path of a change names the kind and name of each object, and the label of the field', (t) => {
  t.is(describePath('pools/shop/healthCheck/path', 'en'), 'Pool shop › Health check › Path')
  t.is(describePath('pools/shop/healthCheck/path', 'ko'), '풀 shop › 헬스 체크 › 경로')
  t.is(describePath('pools/shop/persistence/type', 'en'), 'Pool shop › Session persistence › Stick on')
  t.is(describePath('sites/shop/paths/~1admin~1a/access', 'en'), 'Site shop › Path /admin/a › Access')
  t.is(describePath('listeners/web/routes/*', 'en'), 'Listener web › Routes › Order')
  t.is(describePath('', 'en'), '')
})

test('a name that is also the key of a field stays a name, and an unknown key is shown as it is', (t) => {
  t.is(describePath('pools/cache/members/port/port', 'en'), 'Pool cache › Member port › Port')
  t.is(describePath('pools/a/constructor', 'en'), 'Pool a › constructor')
})

test('a pointer takes names from the document, and counts other entries from 1', (t) => {
  const document = { pools: [{ name: 'shop', hash: { name: 'X-Tenant' }, members: [{ name: '' }] }] }
  t.is(describePointer('/pools/0/members/0/name', document, 'en'), 'Pool shop › Member #1 › Name')
  t.is(describePointer('/pools/0/hash/name', document, 'en'), 'Pool shop › Hash › Name')
})

test('every field of the schema has a label in catalogs/fields.ts', (t) => {
  const keys = new Set(Object.keys(fieldMetadata).map((path) => path.split('/').at(-1)!))
  t.deepEqual(
    [...keys].filter((key) => key !== '[]' && !Object.hasOwn(fieldLabels, key)),
    [],
  )
})
