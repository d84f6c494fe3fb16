import test from 'ava'
import { checkSequences } from './sequences.ts'

test.serial('one fixed sequence of mixed changes from each kind of configuration keeps every guard', (t) => {
  t.timeout(300_000)
  return checkSequences(t, '1', [0, 1, 2, 3])
})

test.serial('bug: a route for all hosts in front of three imported sites is checked to its end', (t) => {
  t.timeout(300_000)
  return checkSequences(t, '1', [242])
})
