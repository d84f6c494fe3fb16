/** The kinds of step in a tier: a command that counts as one test, a set of ava test files, and steps that run in parallel. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants, setPriority } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { linesOfFailure, type Report } from './report.ts'

export const root = join(import.meta.dirname, '../..')

/** The path of a program from the project's packages. */
export const bin = (name: string): string => join(root, 'node_modules/.bin', name)

export interface CommandStep {
  readonly name: string
  readonly argv: readonly string[]
  /** Runs at the lowest priority, so that it takes only the CPU time that parallel steps leave. */
  readonly isBackground?: boolean
  /** What this machine lacks to run it; empty or absent: nothing. */
  readonly needs?: string
}

export interface FilesStep {
  readonly name: string
  /** Test files, and any other arguments for ava. */
  readonly files: readonly string[]
  /** Files that run at the same time. */
  readonly concurrency: number
  /** Absent: HAECHI_TRANSPORT, or the product's default. */
  readonly transport?: 'net' | 'io_uring'
  readonly needs?: string
}

export interface ParallelStep {
  /** The lanes run at the same time; the steps of one lane run in order. */
  readonly lanes: readonly (readonly Step[])[]
}

export type Step = CommandStep | FilesStep | ParallelStep

/** Runs steps in order and adds their results to the report. `onEnd` gets each step's name and when it began. */
export async function runSteps(
  steps: readonly Step[],
  report: Report,
  onEnd: (name: string, beganMs: number) => void,
): Promise<void> {
  for (const step of steps) {
    if ('lanes' in step) {
      await Promise.all(step.lanes.map((lane) => runSteps(lane, report, onEnd)))
      continue
    }
    const beganMs = performance.now()
    if (step.needs !== undefined && step.needs !== '') report.skip(`${step.name} (needs ${step.needs})`)
    else await ('argv' in step ? runCommand(step, report) : runFiles(step, report))
    onEnd(step.name, beganMs)
  }
}

async function runCommand({ name, argv, isBackground }: CommandStep, report: Report): Promise<void> {
  const [command = '', ...args] = argv
  const child = spawn(command, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] })
  if (isBackground === true && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()))
  const [code] = await once(child, 'close').catch((error: Error) => [(output += error.message)])
  if (code !== 0) return void report.fail(name, output)
  report.pass(name)
  for (const line of output.trim().split('\n').slice(-2)) if (line !== '') console.log(`           # ${line}`)
}

/** Runs ava and reads its TAP output. */
async function runFiles({ name, files, concurrency, transport }: FilesStep, report: Report): Promise<void> {
  const prefix = transport === 'io_uring' ? `${transport}: ` : ''
  const child = spawn(process.execPath, [bin('ava'), '--tap', `--concurrency=${concurrency}`, ...files], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'inherit'],
    env: {
      // Hundreds of tests start the product; without a cache each would compile it again.
      NODE_COMPILE_CACHE: join(root, 'node_modules/.cache/haechi-tests'),
      ...process.env,
      FORCE_COLOR: '0',
      ...(transport === undefined ? {} : { HAECHI_TRANSPORT: transport }),
    },
  })
  let hasFailed = false
  let failure: string[] | undefined
  let results = 0
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [, not, title] = /^(not )?ok \d+ - (.*)$/.exec(line) ?? []
    if (title === undefined) {
      // Diagnostics of a failure, and `t.log` lines, but not the line that ava prints for each hook.
      if (failure !== undefined || /^\s*#\s(?!.* hook\b)/.test(line)) console.log(`         ${line}`)
      if (failure !== undefined && failure.length < linesOfFailure) failure.push(line)
      return
    }
    results++
    failure = undefined
    if (/# (SKIP|TODO)\b/.test(title)) report.skip(prefix + title.replace(/ # (SKIP|TODO).*/, ''))
    else if (not === undefined) report.pass(prefix + title)
    else failure = report.fail(prefix + title)
    hasFailed ||= failure !== undefined
  })
  const [code] = await once(child, 'close')
  // A file that crashed or timed out without a failing test must not pass.
  if (code !== 0 && !hasFailed) report.fail(`${name}: ava ended with exit code ${code}`)
  if (results === 0) report.fail(`${name}: no test ran`)
}
