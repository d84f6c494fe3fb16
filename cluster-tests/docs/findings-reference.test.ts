import test from 'ava'
import { readFileSync } from 'node:fs'
import { findingsReference, findingsReferenceFile } from './findings-reference.ts'

test('docs/reference/findings.md is up to date (node cluster-tests/docs/findings-reference.ts)', (t) => {
  t.is(readFileSync(findingsReferenceFile, 'utf8'), findingsReference())
})
