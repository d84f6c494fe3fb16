/** Imported settings that keep a client on one server across pools. */
import test from 'ava'
import type { ConfigurationDocument, Pool } from '../config/schema/document.ts'
import { noFiles } from './draft/files.ts'
import { convert } from './import.ts'

function poolsOf(format: 'haproxy' | 'f5', ...lines: string[]): readonly Pool[] {
  const result = convert(`${lines.join(';')};`.replaceAll(';', '\n'), format, noFiles)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  return (result.document as ConfigurationDocument).pools
}

const groupsOf = (pools: readonly Pool[]) => pools.map(({ persistence }) => persistence!.group)
const listen = (port: number, lines: string): string =>
  `listen p${port};bind :${port};server a 10.0.0.1:${port};${lines}`
const ownTable = 'stick-table type ip size 900000 expire 30m;stick on src'

test('HAProxy: only backends that share a stick table get a group, and all keep their size', (t) => {
  const pools = poolsOf('haproxy', listen(80, ownTable), listen(81, 'stick on src table p80'), listen(82, ownTable))
  t.deepEqual(groupsOf(pools), ['p80-source', 'p80-source', undefined])
  for (const { persistence } of pools) t.like(persistence, { maxEntries: 900_000, ttl: '30m' })
})

test('HAProxy: balance source ignores the ports of servers', (t) => {
  t.like(poolsOf('haproxy', listen(80, 'balance source')), [{ hash: { on: 'source', memberKey: 'address' } }])
})

function f5Groups(setting: string): (string | undefined)[] {
  const virtuals = ['192.0.2.1:80', '192.0.2.1:443', '192.0.2.2:80'].flatMap((destination, at) => [
    `ltm pool /Common/p${at} {;members { 10.0.0.1:800${at} { } };}`,
    `ltm virtual /Common/v${at} {;destination /Common/${destination};ip-protocol tcp;pool p${at};persist { app { } };}`,
  ])
  return groupsOf(poolsOf('f5', `ltm persistence source-addr /Common/app {;${setting};}`, ...virtuals))
}

test('F5: match-across-services groups one virtual address, and the other two group all', (t) => {
  t.deepEqual(f5Groups('match-across-services disabled'), [undefined, undefined, undefined])
  t.deepEqual(f5Groups('match-across-services enabled'), ['app', 'app', 'app-2'])
  t.deepEqual(f5Groups('match-across-virtuals enabled'), ['app', 'app', 'app'])
  t.deepEqual(f5Groups('match-across-pools enabled'), ['app', 'app', 'app'])
})
