import test from 'ava'
import { checkSequences } from './sequences.ts'

test('one fixed sequence of mixed changes from each kind of configuration keeps every guard', (t) => {
  t.timeout(300_000)
  return checkSequences(t, '1', [0, 1, 2, 3])
})
