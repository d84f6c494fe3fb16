/** How the results of many DNS names are published. */
import test from 'ava'
import { until } from '../../../testing/until.ts'
import { discoveryKeysOf } from '../../config/rules/discovery.ts'
import { validateDocument } from '../../config/validate.ts'
import { maxDiscoveryUpdates, withUpdates, type DiscoveryResults } from '../../state/discovery.ts'
import { DnsWatcher } from './dns-watcher.ts'

test('2,000 names are stored in commands of a valid size, and only a refused command is repeated', async (t) => {
  const members = Array.from({ length: 2000 }, (_, at) => ({ name: `m${at}`, address: `m${at}.test`, port: 80 }))
  const valid = validateDocument({ pools: [{ name: 'web', members }] })
  if (!valid.ok) return t.fail(JSON.stringify(valid.problems))
  const endpoints = [{ address: '192.0.2.1', port: 0, priority: 0, weight: 0, target: '' }]
  const sizes: number[] = []
  let results: DiscoveryResults = new Map()
  const watcher = new DnsWatcher({
    lookup: async () => ({ endpoints, error: '', refreshMs: 300_000 }),
    results: () => results,
    probe: async () => ({ success: true }),
    membersAfterFailures: () => [],
    async publish(updates) {
      if (sizes.push(updates.length) === 2) return false
      results = withUpdates(results, updates, discoveryKeysOf(valid.document))
      return true
    },
  })
  t.teardown(() => watcher.watch(undefined))
  watcher.watch(valid.document)
  await until('all results', () => results.size === members.length)
  t.is(Math.max(...sizes), maxDiscoveryUpdates)
  t.is(
    sizes.reduce((sum, size) => sum + size),
    members.length + sizes[1]!,
  )
})
