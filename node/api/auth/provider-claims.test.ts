/** The user name and the role that an identity provider's claims give. */
import test from 'ava'
import { roleOf, userNameOf } from './provider-claims.ts'

test('a name from the provider can never be that of a local user or a token', (t) => {
  t.deepEqual(
    ['Anna', ' kim@Corp.test ', 'anna/token', 'a@b@c', 'a\nb', '', 7].map((name) =>
      userNameOf({ name }, { nameClaim: 'name' }),
    ),
    ['anna@sso', 'kim@corp.test', undefined, undefined, undefined, undefined, undefined],
  )
})

test('the role is the highest one whose value the claim has exactly', (t) => {
  const roles = { viewer: ['staff'], operator: ['ops'], administrator: ['admins'] }
  const roleWith = (groups, others = null) =>
    roleOf({ realm: { groups } }, { roleClaim: 'realm.groups', roles, others })
  t.is(roleWith(['staff', 'ops']), 'operator')
  t.is(roleWith('admins'), 'administrator')
  t.is(roleWith(['Admins', 'admins-eu', ['admins']]), undefined)
  t.is(roleWith([], 'viewer'), 'viewer')
  t.is(roleWith(['staff'], 'operator'), 'viewer')
})
