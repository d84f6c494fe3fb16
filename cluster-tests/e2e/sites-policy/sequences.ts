/** The checks that the short and the long test share. */
import type { ExecutionContext } from 'ava'
import { checkExposure } from './exposure.ts'
import { Judge } from './judge.ts'
import { Stage } from './stage.ts'
import type { Start } from './starts.ts'

/** Runs the sequences with these numbers, and checks the exposure table at the end of each. */
export async function checkSequences(
  t: ExecutionContext,
  seed: string,
  numbers: readonly number[],
  release?: string,
  starts?: readonly Start[],
): Promise<void> {
  const stage = await Stage.start(t, release)
  const judge = new Judge(stage, seed, release !== undefined)
  const wrongTables: string[] = []
  let tableRequests = 0
  for (const number of numbers) {
    await judge.run(number, starts)
    if (release !== undefined) continue
    const { requests, differences } = await checkExposure(stage)
    tableRequests += requests
    if (differences.length > 0) wrongTables.push(`table of sequence ${number}: ${differences[0]}`)
  }
  const { faults, falseAlarms, rejections, counts } = judge
  const score = `${judge.score}; ${wrongTables.length} exposure tables differ from ${tableRequests} requests`
  t.log([score, ...faults, ...falseAlarms, ...wrongTables, ...rejections].join('\n'))
  t.is(faults.length + wrongTables.length, 0, score)
  t.true(falseAlarms.length <= 0.02 * counts.harmless, score)
  t.true(rejections.length <= 0.05 * counts.changes, score)
}
