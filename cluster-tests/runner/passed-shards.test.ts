import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { PassedShards } from './passed-shards.ts'

function repository(t) {
  const root = mkdtempSync(join(tmpdir(), 'haechi-shards-'))
  t.teardown(() => rmSync(root, { recursive: true }))
  execFileSync('git', ['init', '-q', root])
  const write = (name, text) => writeFileSync(join(root, name), text)
  write('.gitignore', 'cache\n')
  write('a.ts', 'one')
  return { write, open: () => new PassedShards(root, join(root, 'cache')) }
}

test('a passed shard is remembered until a file changes or is added', (t) => {
  const { write, open } = repository(t)
  open().add('dns')
  t.deepEqual([open().has('dns'), open().has('waf')], [true, false])
  write('a.ts', 'two')
  t.false(open().has('dns'))
  write('a.ts', 'one')
  t.true(open().has('dns'))
  write('b.ts', '')
  t.false(open().has('dns'))
})

test('a shard during which a file changed counts as passed for neither version', (t) => {
  const { write, open } = repository(t)
  const run = open()
  write('a.ts', 'two')
  run.add('dns')
  t.false(open().has('dns'))
  write('a.ts', 'one')
  t.false(open().has('dns'))
})
