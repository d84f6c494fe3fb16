import test from 'ava'
import { environmentOfChild } from './settings.ts'

test.serial('the data plane has fixed malloc thresholds of its own, unless the operator has set them', (t) => {
  const before = process.env
  t.teardown(() => void (process.env = before))
  process.env = { MALLOC_ARENA_MAX: '2', MALLOC_MMAP_THRESHOLD_: '73728', MALLOC_TRIM_THRESHOLD_: '1048576' }
  t.deepEqual(environmentOfChild(2), { MALLOC_MMAP_THRESHOLD_: '1048576', MALLOC_TRIM_THRESHOLD_: '2097152' })
  process.env = { MALLOC_TRIM_THRESHOLD_: '4096' }
  t.is(environmentOfChild(2).MALLOC_TRIM_THRESHOLD_, '4096')
})
