/** The example, and mistakes in it. `../interop/snmp.system.test.ts` runs its settings on a cluster. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { validateDocument } from '../../node/config/validate.ts'

const example = parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'snmp.yaml'), 'utf8'))
const [user] = example.snmp.users

test('the example is valid', (t) => {
  t.true(validateDocument(example).ok)
})

const mistakes: Record<string, object> = {
  location: { location: 'first line\nsecond line' },
  contact: { contact: '가'.repeat(86) },
  community: { community: 'hunter2" more' },
  allowedSources: { allowedSources: [] },
  'allowedSources/0': { allowedSources: ['192.0.2.1/24'] },
  'users/0/name': { users: [{ ...user, name: 'two words' }], receivers: [] },
  'users/0/authPassword': { users: [{ ...user, authPassword: 'hunter2' }] },
  'users/0/privacyPassword': { users: [{ ...user, privacyPassword: 'hunter2\\' }] },
  'users/1/name': { users: [user, user] },
  'receivers/0/user': { users: [] },
  'receivers/0/engineId': { receivers: [{ address: '127.0.0.1', type: 'inform', user: 'monitor' }] },
  'listen/0/address': { listen: [{ node: 'node1', address: '0.0.0.0' }] },
}
for (const [field, change] of Object.entries(mistakes)) {
  test(`a mistake in ${field} is refused, and no secret is quoted`, (t) => {
    const result = validateDocument({ ...example, snmp: { ...example.snmp, ...change } })
    t.like(result, { problems: [{ field: `/snmp/${field}` }] })
    t.notRegex(JSON.stringify(result), /hunter2/)
  })
}
