import test from 'ava'
import { validateDocument } from '../validate.ts'
import { excludedHosts, isExtension } from './format/extensions.ts'
import { withRefreshedCopies } from './refresh.ts'
import { withExtensions } from './unknown-hosts.ts'

function documentOf(...routes: object[]) {
  const listeners = [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'hr', routes }]
  const checked = validateDocument({ pools: [{ name: 'hr' }, { name: 'blog' }], listeners })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

const hr = (...allowSources: string[]) => ({ name: 'hr', hosts: ['hr.test'], pool: 'hr', access: { allowSources } })
const blog = (...hosts: string[]) => ({ name: 'blog', hosts, paths: ['/blog'], pool: 'blog' })

test('a refreshed copy follows its guard, and exempts no name that the written copy guards', (t) => {
  const base = documentOf(hr('10.0.0.1', '10.0.0.2'), blog('*.kept.test', 'gone.test'))
  const stored = withExtensions(base, base, [{ host: 'hr.test', formerHosts: [], guards: ['access'] }])
  const copies = stored.listeners[0].routes.filter(isExtension)
  const file = documentOf(hr('10.0.0.1'), blog('*.kept.test', 'later.test'), ...copies)
  for (const active of [stored, documentOf()]) {
    const copy = withRefreshedCopies(active, file).listeners[0].routes.find(isExtension)
    t.deepEqual(copy.access.allowSources, ['10.0.0.1'])
    t.deepEqual(copy.match.headers.flatMap(excludedHosts), ['*.kept.test'])
  }
})
