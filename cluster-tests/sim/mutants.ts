/**
 * `npm run sim -- --mutants`: breaks the code on purpose, in one way at a time (`mutants.yaml`), and checks that the
 * mutant's tests fail, or else the simulator within `seedLimit` seeds. Files are changed only as they are loaded or
 * compiled.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parse } from 'yaml'

const root = fileURLToPath(new URL('../..', import.meta.url))
/** A mutant without tests must be caught within this many seeds. */
const seedLimit = 2000
/** Seconds of processor time; 2,000 seeds take 15 to 40. */
const cpuLimitS = 300

export interface Edit {
  readonly file: string
  /** Occurs once in the file. */
  readonly find: string
  readonly replace: string
}

export interface Mutant extends Edit {
  /** What is broken. */
  readonly name: string
  /** The test files that catch it. Absent: the simulator does. */
  readonly tests?: readonly string[]
  /** The simulator's world that catches it. Absent: `faults`. */
  readonly world?: 'disasters'
  /** Runs only the tests whose titles match this pattern. */
  readonly match?: string
  /** More places, where one is not enough. */
  readonly also?: readonly Edit[]
}

export function readMutants(): Mutant[] {
  return parse(readFileSync(new URL('mutants.yaml', import.meta.url), 'utf8')) as Mutant[]
}

/** Validates the list, so that a mutant that no longer applies does not count as caught. */
export function faultsIn(mutants: readonly Mutant[]): string[] {
  return mutants.flatMap(({ name, also = [], ...first }) =>
    [first, ...also].flatMap(({ file, find, replace }) => {
      const times = readFileSync(join(root, file), 'utf8').split(find).length - 1
      if (times !== 1) return [`${name}: its text is ${times} times in ${file}`]
      return find === replace ? [`${name}: changes nothing`] : []
    }),
  )
}

export interface Verdict {
  readonly name: string
  readonly isCaught: boolean
  /** The failure, or why the run gave no result. */
  readonly how: string
}

/** A mutant of the C is compiled, and its tests run under the sanitizers. */
export const isNative = (file: string): boolean => file.endsWith('.c')

/** The output of a script whose modules have the mutant's edits. */
function outputWith(
  { file, find, replace, also = [] }: Mutant,
  script: string,
  args: readonly string[],
): Promise<string> {
  const preload = isNative(file) ? '' : `--import=${new URL('mutate.ts', import.meta.url).href}`
  const env = {
    ...process.env,
    HAECHI_MUTANT: JSON.stringify([{ file, find, replace }, ...also]),
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`,
  }
  return new Promise((resolve) => {
    // A mutant may loop forever. Limit CPU time rather than wall time, because the machine may be busy.
    const child = spawn('prlimit', [`--cpu=${cpuLimitS}`, process.execPath, script, ...args], {
      cwd: root,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let text = ''
    child.stdout.on('data', (data: Buffer) => (text += data.toString()))
    child.stderr.on('data', (data: Buffer) => (text += data.toString()))
    child.on('error', (error) => resolve(error.message))
    child.on('close', () => resolve(text))
  })
}

/** A failed test, a broken invariant or a sanitizer's report counts. A file that does not load or compile does not. */
async function tryTests(mutant: Mutant, tests: readonly string[]): Promise<Verdict> {
  const script = isNative(mutant.file) ? 'cluster-tests/sanitized.ts' : 'cluster-tests/run-tests.ts'
  const match = mutant.match === undefined ? [] : ['--match', mutant.match]
  const output = await outputWith(mutant, script, [...tests, ...match])
  const failure =
    /(?<=^not ok +)\S+(?: \S+)? › .*|invariant failed in .*|SUMMARY: AddressSanitizer.*|runtime error: .*|(?<=^ +Error: )ring (slot|block) .*/m.exec(
      output,
    )?.[0]
  return {
    name: mutant.name,
    isCaught: failure !== undefined,
    how: failure ?? /^not ok.*/ms.exec(output)?.[0] ?? output.trim().slice(-200),
  }
}

async function trySimulator(mutant: Mutant): Promise<Verdict> {
  const { name, world = 'faults' } = mutant
  const args = ['--seeds', `1..${seedLimit}`, '--world', world, '--jobs', '1', '--json']
  const output = await outputWith(mutant, 'cluster-tests/sim/main.ts', args)
  const line = output.split('\n').findLast((text) => text.startsWith('{'))
  if (line === undefined) return { name, isCaught: false, how: output }
  const { failed, error = '' } = JSON.parse(line) as { failed?: number; error?: string }
  return { name, isCaught: failed !== undefined, how: failed === undefined ? '' : `seed ${failed}: ${error}` }
}

/** Tries the mutants, `jobs` at a time, and reports each. */
export async function tryMutants(
  mutants: readonly Mutant[],
  jobs: number,
  report: (verdict: Verdict) => void,
): Promise<Verdict[]> {
  const queue = [...mutants]
  const verdicts: Verdict[] = []
  const worker = async (): Promise<void> => {
    for (let mutant = queue.shift(); mutant !== undefined; mutant = queue.shift()) {
      const verdict = await (mutant.tests === undefined ? trySimulator(mutant) : tryTests(mutant, mutant.tests))
      verdicts.push(verdict)
      report(verdict)
    }
  }
  await Promise.all(Array.from({ length: jobs }, worker))
  return verdicts
}
