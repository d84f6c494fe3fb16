import test from 'ava'
import { newerFields } from '../levels.ts'
import { expandedOf } from '../testing/revisions.ts'
import { validateInput } from '../typed.ts'
import { validateDocument } from '../validate.ts'
import { migrate, storedForm } from './migrate.ts'

const servers = [{ name: 'a', address: '192.0.2.1', port: 80 }]
const withRetries = (ofSite: unknown, ofPath: unknown) => ({
  sites: [
    {
      name: 'shop',
      hosts: ['shop.test'],
      servers,
      retries: ofSite,
      paths: [
        { path: '/a', servers, retries: ofPath },
        { path: '/b', servers },
      ],
    },
  ],
})

test('a number in `retries`, stored or typed, stays the retries of the pool', (t) => {
  for (const { document } of [validateDocument(migrate(withRetries(7, 0))), validateInput(withRetries(7, '0'))]) {
    const { pools, listeners } = expandedOf(document)
    t.deepEqual(
      pools.map(({ retries }) => retries),
      [7, 0, 7],
    )
    t.false(listeners[0].routes.some((route) => 'retries' in route))
  }
})

test('during an upgrade, a number is stored as 0.8.0 reads it, and an object has to wait', (t) => {
  const { document } = validateInput(withRetries(7, 0))
  t.deepEqual(newerFields(document, 11), [])
  t.like(storedForm(document, true).sites, [{ retries: 7, poolRetries: undefined, paths: [{ retries: 0 }] }])
  t.deepEqual(validateDocument(migrate(storedForm(document, true))).document, document)
  t.deepEqual(newerFields(validateInput(withRetries(7, { attempts: 2 })).document, 11), [
    { field: '/sites/0/paths/0/retries', level: 12 },
  ])
})
