import test from 'ava'
import { checkSequences } from './sequences.ts'

const { HAECHI_SEED = '1', HAECHI_SEQUENCES = '300', HAECHI_REPLAY, HAECHI_BASELINE } = process.env
const numbers = HAECHI_REPLAY?.split(',').map(Number) ?? [...Array(Number(HAECHI_SEQUENCES)).keys()]

test('changes by mixed writers keep every guard and every permitted request, unless a hard effect says so', (t) => {
  t.timeout(3_000_000)
  return checkSequences(t, HAECHI_SEED, numbers, HAECHI_BASELINE)
})
