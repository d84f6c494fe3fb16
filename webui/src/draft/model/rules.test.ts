import test from 'ava'
import { withDefaults } from './metadata.ts'
import { newListener, newRoute, renamePool, usersOfPool } from './operations.ts'
import { withAction } from './rules.ts'

test('another action keeps the conditions of a rule', (t) => {
  t.deepEqual(withAction({ paths: ['/a'], removeHeader: 'A', next: 'stop' }, 'stop'), { paths: ['/a'], stop: true })
})

test('renaming a pool follows the health conditions of rules', (t) => {
  const match = withDefaults('/listeners/[]/rules/[]/match', { poolHealth: [{ pool: 'old', minimumUp: 1, not: true }] })
  const listeners = [
    { ...newListener('a'), rules: [{ anyOf: [{ match }], stop: true }] },
    { ...newListener('b'), routes: [{ ...newRoute('r', 'web'), responseRules: [{ match, stop: true }] }] },
  ]
  const renamed = renamePool('old', 'new')(withDefaults('', { listeners }))
  t.deepEqual([usersOfPool(renamed, 'old'), usersOfPool(renamed, 'new')], [[], ['a', 'b']])
})
