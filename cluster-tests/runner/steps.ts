/** The kinds of step in a tier: a command that counts as one test, a batch of test files, and a group of steps. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { runBatch, type Batch } from './batch.ts'
import { interruption } from './interruption.ts'
import { root } from './paths.ts'
import type { Report } from './report.ts'

export interface CommandStep {
  readonly name: string
  readonly argv: readonly string[]
  /** What this machine lacks to run it; empty or absent: nothing. */
  readonly needs?: string
}

export interface Group {
  /** If given, the group's time is printed. */
  readonly name?: string
  /** They start in this order. */
  readonly steps: readonly Step[]
  /** Steps that run at the same time. */
  readonly concurrency: number
  readonly needs?: string
}

export type Step = CommandStep | Batch | Group

export const inParallel = (...steps: readonly Step[]): Group => ({ steps, concurrency: steps.length })
export const inOrder = (...steps: readonly Step[]): Group => ({ steps, concurrency: 1 })

/** The number of files and commands in a step. */
export function sizeOf(step: Step): number {
  if ('steps' in step) return step.steps.reduce((sum, part) => sum + sizeOf(part), 0)
  return 'files' in step ? step.files.length : 1
}

/** Runs a step and adds its results to the report. */
export async function runStep(step: Step, report: Report): Promise<void> {
  if (interruption.aborted) return
  if ('files' in step) return runBatch(step, report)
  if (step.needs !== undefined && step.needs !== '') {
    report.expect(-sizeOf(step))
    return report.skip(`${step.name} (needs ${step.needs})`)
  }
  const beganMs = performance.now()
  if ('argv' in step) {
    await runCommand(step, report)
    return report.finished(step.name, performance.now() - beganMs)
  }
  if (step.steps.length === 0) return report.fail(`${step.name ?? 'a group of steps'}: no test file matches`)
  const queue = step.steps.values()
  const work = async (): Promise<void> => {
    for (const part of queue) await runStep(part, report)
  }
  await Promise.all(Array.from({ length: Math.min(step.concurrency, step.steps.length) }, work))
  if (step.name !== undefined)
    console.log(`time     ${step.name}: ${Math.round((performance.now() - beganMs) / 1000)} s`)
}

async function runCommand({ name, argv }: CommandStep, report: Report): Promise<void> {
  const [command = '', ...args] = argv
  const child = spawn(command, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'], signal: interruption })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()))
  const [code] = await once(child, 'close').catch((error: Error) => [(output += error.message)])
  if (code === 0) report.pass(name, output.trim().split('\n').slice(-2).filter(Boolean))
  else report.fail(name, output)
}
