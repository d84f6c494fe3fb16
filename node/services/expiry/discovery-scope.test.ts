import test from 'ava'
import { withDiscoveryScope } from './discovery-scope.ts'

test('bug: on a follower, a working discovery connection affects no pool', (t) => {
  const pools = [
    { name: 'web', discover: [{ type: 'consul', connection: 'prod' }] },
    { name: 'test', discover: [{ type: 'consul', connection: 'test' }] },
    { name: 'pods', discover: [{ type: 'kubernetes', connection: 'prod' }] },
    { name: 'fixed' },
  ]
  const scopeOf = (kind) => withDiscoveryScope({ kind, name: 'prod' }, { pools } as never).affects?.()
  t.deepEqual(['consul', 'kubernetes', 'dns'].map(scopeOf), [{ pools: ['web'] }, { pools: ['pods'] }, undefined])
})
