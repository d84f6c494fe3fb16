/** The validation of the settings, and the comparison of group names. */
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { normalizeDn } from './dn.ts'

function faults(ldap: object, more: object = {}): string[] {
  const directory = {
    ldap: { servers: ['ldaps://[::1]'], baseDn: 'dc=a', ...ldap },
    roles: { viewer: ['cn=v'] },
    ...more,
  }
  const result = validateDocument({ haechi: 1, directory })
  return result.ok ? [] : result.problems.map(({ field }) => field)
}

test('invalid settings name their field', (t) => {
  t.deepEqual(faults({ userFilter: '(&(a=b*)(!(c:1.2.3:=2))(|(d>=1)(e=\\28)))' }), [])
  for (const userFilter of ['a=b', '(a=b', '(a=b)(c=d)', '(uid=%s)', '(uid={0})', '()'])
    t.deepEqual(faults({ userFilter }), ['/directory/ldap/userFilter'], userFilter)
  t.deepEqual(faults({ servers: [] }), ['/directory/ldap/servers'])
  t.deepEqual(faults({ servers: ['ldap://a:70000'] }), ['/directory/ldap/servers/0'])
  t.deepEqual(faults({ bindDn: 'cn=a' }), ['/directory/ldap/bindPassword'])
  t.deepEqual(faults({}, { roles: { viewer: ['staff'] } }), ['/directory/roles/viewer/0'])
  t.deepEqual(faults({}, { roles: {} }), ['/directory/roles'])
  t.deepEqual(faults({}, { radius: { servers: [{ host: 'a' }], secret: 's' } }), ['/directory'])
  t.deepEqual(faults({}, { maxUnverifiedTime: '1m' }), ['/directory/maxUnverifiedTime'])
})

test('DNs are equal in spite of case, spacing and escapes, and an escaped comma separates nothing', (t) => {
  t.is(normalizeDn('CN = A\\2C \\C3\\A4, DC=B'), 'cn=a\\, ä,dc=b')
  t.not(normalizeDn('cn=a\\,ou=b,dc=c'), normalizeDn('cn=a,ou=b,dc=c'))
  t.not(normalizeDn('cn=a\\20,dc=c'), normalizeDn('cn=a,dc=c'))
  t.is(normalizeDn('cn=a,'), undefined)
})

test('RADIUS can wait two minutes for a push approval, and LDAP cannot', (t) => {
  const isValid = (serverTimeout: string) => {
    const radius = { servers: [{ host: 'a' }], secret: 's', serverTimeout }
    return validateDocument({ haechi: 1, directory: { radius, roles: { viewer: ['v'] } } }).ok
  }
  t.deepEqual(['30s', '60s', '2m', '121s'].map(isValid), [true, true, true, false])
  t.deepEqual(faults({ serverTimeout: '31s' }), ['/directory/ldap/serverTimeout'])
})
