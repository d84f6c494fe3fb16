import test from 'ava'
import { lostUsers } from './lost-users.ts'

const ops = 'cn=ops,dc=example'
const documentOf = (ldap = {}, roles = {}) => ({
  directory: {
    ldap: { baseDn: 'dc=example', ...ldap },
    roles: { administrator: [], operator: [ops], viewer: [], ...roles },
  },
})
const fields = (after, users = [{ name: 'kim@directory' }]) =>
  lostUsers(documentOf(), after, users).map(({ field }) => field)

test('a change that can suspend directory users gets a warning', (t) => {
  t.deepEqual(fields(documentOf({ baseDn: 'ou=it,dc=example' })), ['/directory/ldap/baseDn'])
  t.deepEqual(fields(documentOf({ userFilter: '(l=Seoul)' })), ['/directory/ldap/userFilter'])
  t.deepEqual(fields(documentOf({}, { operator: ['cn=dev,dc=example'] })), ['/directory/roles'])
})

test('a group that is added or gets another role, and a cluster without such users, get none', (t) => {
  t.deepEqual(fields(documentOf({}, { viewer: ['cn=dev,dc=example'] })), [])
  t.deepEqual(fields(documentOf({}, { operator: [], viewer: ['CN=ops,DC=example'] })), [])
  t.deepEqual(
    fields(documentOf({ baseDn: 'dc=other' }), [{ name: 'admin' }, { name: 'kim@directory', suspended: true }]),
    [],
  )
})
