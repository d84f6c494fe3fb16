import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { touchedBy } from './scope.ts'
import { shopDocument, webListener } from '../../config/fixture/sites.ts'

const ldap = { servers: ['ldaps://ldap.example'], baseDn: 'dc=example' }

function documentWith(sections: object): ConfigurationDocument {
  const routes = [
    { name: 'private', paths: ['/private'], pool: 'web', auth: { provider: 'staff' } },
    { name: 'public', paths: ['/public'], pool: 'web' },
  ]
  const checked = validateDocument({
    pools: [{ name: 'web' }],
    listeners: [{ name: 'web', address: '192.0.2.9', port: 80, routes }],
    authProviders: { ldap: [{ name: 'staff', ...ldap }] },
    ...sections,
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

const subjectsOf = (sections: object): object[] =>
  atOnce(touchedBy(documentWith({}), documentWith(sections))).map(({ subject }) => subject)

test('a changed authentication provider puts the routes that use it under watch', (t) => {
  const authProviders = { ldap: [{ name: 'staff', ...ldap, baseDn: 'dc=other' }] }
  t.deepEqual(subjectsOf({ authProviders }), [{ kind: 'routes', owner: 'web', names: ['private'] }])
})

test('errors in traffic are not attributed to changes of the directory, monitors or SNMP', (t) => {
  t.deepEqual(subjectsOf({ directory: { ldap, roles: { viewer: ['cn=staff,dc=example'] } } }), [])
  t.deepEqual(subjectsOf({ monitors: [{ name: 'shop', url: 'http://shop.example/' }] }), [])
  t.deepEqual(subjectsOf({ snmp: { allowedSources: ['192.0.2.0/24'], community: 'example' } }), [])
})

test('a change of a site, or of its access list, watches the routes that get its policy', (t) => {
  const office = { access: { allowLists: ['office'] } }
  const watched = (before, after) =>
    atOnce(touchedBy(before, after)).map(({ subject }) => subject.names?.[0] ?? subject.kind)
  t.deepEqual(watched(shopDocument(undefined), shopDocument(office)), ['shop'])
  t.deepEqual(watched(shopDocument({ hosts: ['*.test'] }), shopDocument(undefined)), ['shop', 'blog'])
  t.deepEqual(watched(shopDocument(office), shopDocument(office, { accessLists: [{ name: 'office' }] })), ['shop'])
  const listeners = [{ ...webListener, pool: 'shop' }]
  t.true(watched(shopDocument({}, { listeners }), shopDocument(office, { listeners })).includes('listener'))
})
