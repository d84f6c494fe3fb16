import test from 'ava'
import { readFileSync } from 'node:fs'
import { errorCodes, errorKinds } from '../../node/traffic/proxy/shared/error-codes.ts'
import { errorMeanings } from './error-meanings.ts'
import { errorsReference, errorsReferenceFile } from './errors-reference.ts'

test('docs/reference/errors.md is up to date (node cluster-tests/docs/errors-reference.ts)', (t) => {
  t.is(readFileSync(errorsReferenceFile, 'utf8'), errorsReference())
})

test('every error code is in the manual, with a status or another outcome', (t) => {
  t.deepEqual(Object.keys(errorMeanings).sort(), errorCodes.toSorted())
  for (const code of errorCodes) t.truthy(errorKinds[code].status ?? errorMeanings[code][2], code)
})
