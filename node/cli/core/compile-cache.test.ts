/** The compile cache is used only where no other user can change it. */
import test, { type ExecutionContext } from 'ava'
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { compileCacheDirectory } from './compile-cache.ts'

const cache = '.cache/haechi/compiled-1.0.0'
const cacheIn = (home: string): string | undefined => compileCacheDirectory({ HOME: home }, '1.0.0')

function makeHome(t: ExecutionContext): string {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'haechi-test-')))
  t.teardown(() => rmSync(parent, { recursive: true }))
  mkdirSync(join(parent, 'home'), { mode: 0o755 })
  return join(parent, 'home')
}

test('the cache is a private directory below HOME or XDG_CACHE_HOME', (t) => {
  const home = makeHome(t)
  t.is(cacheIn(home), join(home, cache))
  t.is(statSync(join(home, cache)).mode & 0o777, 0o700)
  t.is(compileCacheDirectory({ XDG_CACHE_HOME: home }, '1.0.0'), join(home, 'haechi/compiled-1.0.0'))
})

test('a new version removes the caches of other versions, and nothing else', (t) => {
  const home = makeHome(t)
  cacheIn(home)
  mkdirSync(join(home, '.cache/haechi/other'))
  compileCacheDirectory({ HOME: home }, '1.1.0')
  t.deepEqual(readdirSync(join(home, '.cache/haechi')).sort(), ['compiled-1.1.0', 'other'])
})

test('there is no cache without a home directory', (t) => {
  t.is(compileCacheDirectory({}, '1.0.0'), undefined)
  t.is(cacheIn('.'), undefined)
  t.is(cacheIn(join(makeHome(t), 'missing')), undefined)
})

test('there is no cache if others can write any directory on its path, or enter the last', (t) => {
  const writable = ['..', '.', '.cache', '.cache/haechi', cache].flatMap(
    (path) =>
      [
        [path, 0o770],
        [path, 0o707],
      ] as const,
  )
  for (const [path, mode] of [...writable, ['.', 0o1777], [cache, 0o755]] as const) {
    const home = makeHome(t)
    cacheIn(home)
    chmodSync(join(home, path), mode)
    t.is(cacheIn(home), undefined, `${path} ${mode.toString(8)}`)
  }
})

test('a link is judged by its target', (t) => {
  const [home, target] = [makeHome(t), makeHome(t)]
  symlinkSync(target, join(home, '.cache'))
  t.is(cacheIn(home), join(target, 'haechi/compiled-1.0.0'))
  chmodSync(target, 0o777)
  t.is(cacheIn(home), undefined)
})

const asRoot = process.geteuid?.() === 0 ? test : test.skip
asRoot('root neither uses nor creates a cache in the home directory of another user (needs root)', (t) => {
  const [empty, used] = [makeHome(t), makeHome(t)]
  cacheIn(used)
  for (const home of [empty, used]) {
    chownSync(home, 65_534, 65_534)
    t.is(cacheIn(home), undefined)
  }
  t.deepEqual(readdirSync(empty), [])
})
