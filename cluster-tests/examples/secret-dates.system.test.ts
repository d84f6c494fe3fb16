/** The example of a noted date. `../e2e/expiry.long.test.ts` follows such a date on a cluster. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { atOnce } from '../../node/base/slices/steps.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { secretDateFinder } from '../../node/services/expiry/secrets.ts'
import { revisionOf } from '../../node/config/testing/revisions.ts'

test('the noted date belongs to the proxy’s password', (t) => {
  const file = join(import.meta.dirname, '../../docs/examples', 'secret-dates.yaml')
  const read = validateDocument(parse(readFileSync(file, 'utf8')))
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  const { entries, unmatched } = atOnce(
    secretDateFinder(undefined)({ active: revisionOf(read.document), certificates: [] }),
  )
  t.like(entries, [{ kind: 'secret', name: 'outboundProxy/password' }])
  t.is(new Date(entries[0].deadline.endEpochMs).toISOString().slice(0, 10), '2031-06-30')
  t.deepEqual(unmatched, [])
})
