/** A site logs its requests by default, and the switch for that log declares no listener. */
import test from 'ava'
import { accessLogOf, isLogging } from '../filters/access-log.ts'
import { expandedOf, revisionOf } from '../testing/revisions.ts'
import { validateInput } from '../typed.ts'
import { without } from '../values/fields.ts'
import { withExpandedEdits } from './write-back.ts'

const siteOf = (name: string, more: object = {}) => ({
  name,
  hosts: [`${name}.test`],
  servers: ['10.0.0.21:80'],
  ...more,
})
const off = { accessLog: { format: 'off' } }
const declared = { name: 'front', address: '0.0.0.0', port: 80 }

function read(value: object) {
  const result = validateInput(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

/** The names of the routes that log. */
const logged = (document): string[] =>
  expandedOf(document).listeners.flatMap((listener) =>
    listener.routes.filter((route) => isLogging(accessLogOf(listener, route))).map(({ name }) => name),
  )

function edited(document, change: (listener) => object) {
  const { expansion, expanded } = revisionOf(document)
  return read(withExpandedEdits(expansion, { ...expanded, listeners: expanded.listeners.map(change) }).document)
}

test('a site logs on an implicit and on a declared listener, unless a level turns the log off', (t) => {
  const sites = [
    siteOf('shop', { paths: [{ path: '/reset', ...off }] }),
    siteOf('quiet', { ...off, paths: [{ path: '/pay', accessLog: { format: 'json' } }] }),
  ]
  for (const listeners of [[], [declared]])
    t.deepEqual(logged(read({ sites, listeners })).toSorted(), ['quiet-pay', 'shop'])
  t.deepEqual(logged(read({ sites, listeners: [{ ...declared, ...off }] })), ['quiet-pay'])
  const [listener] = expandedOf(read({ sites: [sites[1]] })).listeners
  t.is(listener.accessLog, undefined)
  t.deepEqual(accessLogOf(listener, listener.routes[0]), { format: 'json', sample: 100, destination: 'file' })
})

test('turning the log of an implicit listener off and on changes its sites, and declares no listener', (t) => {
  const start = read({ sites: [siteOf('shop'), siteOf('blog', { accessLog: { sample: 10 } })] })
  const { accessLog } = expandedOf(start).listeners[0]
  for (const change of [
    (listener) => without(listener, 'accessLog'),
    (listener) => ({ ...listener, accessLog: { ...accessLog, format: 'off' } }),
  ]) {
    const quiet = edited(start, change)
    t.deepEqual([quiet.listeners, logged(quiet)], [[], []])
    t.deepEqual(
      edited(quiet, (listener) => ({ ...listener, accessLog })),
      start,
    )
  }
})

test('a declared listener stores no default log, and a log that an edit removes is off', (t) => {
  const start = read({ sites: [siteOf('shop')], listeners: [declared] })
  const tuned = edited(start, (listener) => ({ ...listener, maxConnections: 5 }))
  t.deepEqual(tuned.listeners, [{ ...start.listeners[0], maxConnections: 5 }])
  t.deepEqual(logged(edited(start, (listener) => without(listener, 'accessLog'))), [])
})

test('a site cannot log a secret, or fields that the format has no place for', (t) => {
  const fieldsOf = (value: string) => ({ accessLog: { fields: [{ name: 'extra', value }] } })
  const problemsOf = (site: object, listener: object = {}) =>
    validateInput({ sites: [siteOf('shop', site)], listeners: [{ ...declared, ...listener }] }).problems?.map(
      ({ field }) => field,
    )
  t.is(problemsOf(fieldsOf('${header.X-Tenant}')), undefined)
  t.deepEqual(problemsOf(fieldsOf('${header.Authorization}')), ['/sites/0/accessLog/fields/0/value'])
  t.deepEqual(problemsOf(fieldsOf('$host'), { accessLog: { format: 'common' } }), ['/sites/0/accessLog/fields'])
})
