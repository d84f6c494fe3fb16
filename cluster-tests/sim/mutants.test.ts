/** The list of mutants is up to date. `npm run sim -- --mutants` runs them. */
import test from 'ava'
import { filesByShard, gate } from '../runner/shards.ts'
import { gateSanitizedFiles, matchesAny } from '../runner/test-files.ts'
import { faultsIn, readMutants } from './mutants.ts'

const mutants = readMutants()

test('every mutant has a name of its own, and still applies to the source', (t) => {
  t.deepEqual(faultsIn(mutants), [])
  t.is(new Set(mutants.map(({ name }) => name)).size, mutants.length)
})

test('the tests that catch mutants are in the gate', (t) => {
  const files = filesByShard()
  const inGate = new Set(gate.flatMap((part) => files.get(part) ?? []))
  t.deepEqual(
    mutants
      .flatMap(({ tests = [] }) => tests)
      .filter((file) => !inGate.has(file) && !matchesAny(file, gateSanitizedFiles)),
    [],
  )
})
