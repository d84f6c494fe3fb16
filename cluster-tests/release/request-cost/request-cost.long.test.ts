/** A release may not make a request slightly more expensive than the last one did. No timed benchmark resolves that. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { skipIf } from '../../../node/traffic/proxy/testing/prerequisites.ts'
import { checkOut, currentCheckout, previousRelease as release, unavailableReason } from '../checkout.ts'
import { measureRequest } from './measure.ts'

const releaseTest = skipIf(test, unavailableReason(release) ?? '')
const sumOf = (tokens) => tokens.values().reduce((sum, count) => sum + count, 0)

/** A line for each function whose count differs, the largest increase first. */
function differences(before, after) {
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((name) => ({ name, change: (after.get(name) ?? 0) - (before.get(name) ?? 0) }))
    .filter(({ change }) => change !== 0)
    .toSorted((a, b) => b.change - a.change)
    .map(({ name, change }) => `${String(change).padStart(6)} ${name}`)
    .join('\n')
}

releaseTest(`a request to a published site executes at most 1 % more code than in ${release}`, async (t) => {
  t.timeout(600_000)
  const scratch = mkdtempSync(join(tmpdir(), 'haechi-cost-'))
  t.teardown(() => rmSync(scratch, { recursive: true, force: true }))
  const released = checkOut(release, join(scratch, 'release'))
  // Both must use the same transport.
  for (const { node, directory } of [released, currentCheckout])
    execFileSync(node, ['-e', "require('./node/cli/bootstrap.cjs').buildRing()"], { cwd: directory })
  const [before, after, again] = await Promise.all(
    [released, currentCheckout, currentCheckout].map((checkout) =>
      measureRequest(checkout, mkdtempSync(join(scratch, 'run-'))),
    ),
  )

  t.log(`tokens per request: ${sumOf(before)} in ${release}, now ${sumOf(after)} and ${sumOf(again)}`)
  t.true(sumOf(after) > 5000, 'the probe has missed the request path')
  t.true(Math.abs(sumOf(again) / sumOf(after) - 1) <= 0.005, `two runs differ:\n${differences(after, again)}`)
  t.true(sumOf(after) <= 1.01 * sumOf(before), `changes since the release:\n${differences(before, after)}`)
})
