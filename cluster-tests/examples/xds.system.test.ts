/** `../interop/xds.system.test.ts` runs this example on a cluster. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { standaloneErrors, warningsOf } from '../../node/config/submission/submission.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { revisionOf } from '../../node/config/testing/revisions.ts'

test('the example needs a cluster, and has a warning only for its plaintext port', (t) => {
  const { document } = validateDocument(
    parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'xds.yaml'), 'utf8')),
  )
  t.deepEqual(
    warningsOf(revisionOf(document)).map(({ field }) => field),
    ['/xds/plaintextPort'],
  )
  t.like(standaloneErrors(revisionOf(document)), [{ field: '/xds' }])
})
