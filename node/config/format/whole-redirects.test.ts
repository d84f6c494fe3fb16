import test from 'ava'
import { withoutRedirect } from '../expansion/whole-redirect.ts'
import { newerFields } from '../levels.ts'
import { expandedOf } from '../testing/revisions.ts'
import { validateInput } from '../typed.ts'
import { validateDocument } from '../validate.ts'
import { migrate, storedForm } from './migrate.ts'

const paths = [{ path: '/api', servers: ['192.0.2.1:80'] }]
const { document } = validateInput({
  sites: [{ name: 'old', hosts: ['old.test'], redirect: { host: 'new.test' }, paths }],
})
const loaded = (stored: object) => validateDocument(migrate(stored)).document
const targetsOf = (one: object) =>
  expandedOf(one).listeners[0].routes.map(({ pool, redirect }) => pool ?? redirect.host)

test('a redirect that 0.8.0 has stored still takes the paths of its site, until it ends', (t) => {
  t.deepEqual(targetsOf(loaded(document)), ['new.test'])
  t.deepEqual(loaded(loaded(document)), loaded(document))
  t.deepEqual(withoutRedirect(loaded(document).sites[0]), withoutRedirect(document.sites[0]))
})

test('the paths of a site come before a redirect that is stored today', (t) => {
  t.deepEqual(targetsOf(loaded(storedForm(document, false))), ['old-api', 'new.test'])
})

test('bug: during an upgrade, a redirect with paths before it has to wait, and a stored one does not', (t) => {
  t.deepEqual(newerFields(document, 11), [{ field: '/sites/0', level: 12 }])
  t.deepEqual(newerFields(loaded(document), 11), [])
})
