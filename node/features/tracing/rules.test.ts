import test from 'ava'
import { warningsOf } from '../../config/submission/submission.ts'
import { validateDocument } from '../../config/validate.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

function warnedFields(endpoint: string, headers = [{ name: 'Authorization', secret: 'Bearer token' }]): string[] {
  const result = validateDocument({ haechi: 1, tracing: { endpoint, headers } })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return warningsOf(revisionOf(result.document)).map(({ field }) => field)
}

test('headers warn if they would leave the node unencrypted', (t) => {
  t.deepEqual(warnedFields('http://collector.example:4318'), ['/tracing/headers'])
  t.deepEqual(warnedFields('http://collector.example:4318', []), [])
  for (const endpoint of ['https://collector.example', 'http://127.0.0.1:4318', 'http://[::1]', 'http://localhost'])
    t.deepEqual(warnedFields(endpoint), [])
})
