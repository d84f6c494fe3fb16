/** Which requests the `host` of an exclusion selects. */
import test from 'ava'
import { isForHost } from './exclusion-host.ts'

test('a host matches without letter case, port and trailing dot, and no other name does', (t) => {
  for (const host of ['db.test', 'DB.Test', 'db.test:8080', 'db.test.', 'db.test.:'])
    t.true(isForHost('db.test', host), host)
  for (const host of [
    '',
    'shop.test',
    'a.db.test',
    'adb.test',
    'db.test.shop.test',
    'db.test..',
    'db.test:1@shop.test',
  ])
    t.false(isForHost('db.test', host), host)
  t.deepEqual(
    ['[::1]', '[::1]:80', '[::2]'].map((host) => isForHost('[::1]', host)),
    [true, true, false],
  )
  t.true(isForHost(undefined, 'shop.test'))
})
