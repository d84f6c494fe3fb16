/** The ACME example without a CA. `../interop/acme.system.test.ts` runs it in a cluster, against Pebble and Knot. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { plansOf } from '../../node/features/acme/service/plan.ts'
import { readConfiguration } from '../../node/cli/run-config.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { revisionOf } from '../../node/config/testing/revisions.ts'

const file = join(import.meta.dirname, '../../docs/examples', 'acme.yaml')

test('the example uses all three challenges', (t) => {
  const read = validateDocument(parse(readFileSync(file, 'utf8')))
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  t.deepEqual(
    [...plansOf(revisionOf(read.document)).values()].map(({ challenge }) => challenge),
    ['http-01', 'tls-alpn-01', 'dns-01'],
  )
})

test('haechi run refuses it, and names the field and the cause', async (t) => {
  const read = await readConfiguration([file])
  t.regex('error' in read ? read.error : '', /acme\.yaml:\d+:\d+: \/acme: needs a cluster/)
})

test('acme-delegated.yaml solves dns-01 from its own zone, without a provider', (t) => {
  const read = validateDocument(parse(readFileSync(join(file, '..', 'acme-delegated.yaml'), 'utf8')))
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  t.like(plansOf(revisionOf(read.document)).get('wiki'), {
    challenge: 'dns-01',
    provider: undefined,
    profile: 'shortlived',
  })
})
