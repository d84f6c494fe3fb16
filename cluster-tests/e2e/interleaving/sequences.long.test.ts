import test from 'ava'
import { Score } from './judge.ts'
import { runSequence } from './sequence.ts'
import { Stage } from './stage.ts'

const { HAECHI_SEED = '1', HAECHI_SEQUENCES = '100', HAECHI_REPLAY } = process.env
const numbers = HAECHI_REPLAY?.split(',').map(Number) ?? [...Array(Number(HAECHI_SEQUENCES)).keys()]

test('writers that accept no effect lose no client, open no guard and undo no state; refusals are true', async (t) => {
  t.timeout(3_000_000)
  const stage = await Stage.start(t)
  const score = new Score()
  for (const number of numbers) {
    const transcript = await runSequence(stage, score, HAECHI_SEED, number)
    if (HAECHI_REPLAY !== undefined) t.log(transcript.join('\n'))
  }
  const { steps, requests, refusals, invalid, overtaken, faults, falseRefusals, kinds } = score
  for (const [kind, { done, refused, failed }] of [...kinds].toSorted(([a], [b]) => a.localeCompare(b)))
    t.log(`${kind}: ${done} done, ${refused} refused, ${failed} invalid`)
  t.log(`${numbers.length} sequences, ${steps} steps, ${requests} requests, ${faults.length} faults`)
  t.log(`${refusals} refusals, of which ${falseRefusals.length} did no harm`)
  t.log(`${invalid} invalid inputs, ${overtaken} overtaken schedules`)
  for (const text of falseRefusals.slice(0, 10)) t.log(`refused without harm: ${text}`)
  t.is(faults.length, 0, faults.slice(0, 10).join('\n\n'))
  t.true(falseRefusals.length <= 0.02 * refusals)
  t.true(overtaken <= 5)
})
