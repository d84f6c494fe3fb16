/** Starts real programs for a test or benchmark, on loopback, and ends them with it. */
import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inside } from '../../testing/namespaces.ts'
import { Hopeless, waitFor } from './wait.ts'
import { findProgram } from '../../testing/find-program.ts'

/** A test, or an object that collects the teardowns of programs that several tests share. */
export interface Owner {
  teardown(end: (() => void) | (() => Promise<void>)): void
}

/** An owner outside a test. */
export class Teardowns implements Owner {
  readonly #pending: (() => unknown)[] = []

  teardown(step: () => unknown): void {
    this.#pending.push(step)
  }

  /** Runs the teardowns, the newest first. The owner can then be used again. */
  async end(): Promise<void> {
    while (this.#pending.length > 0) await this.#pending.pop()!()
  }
}

/** A directory that is removed after the test. Other users can read it, because servers drop their privileges. */
export function scratchDirectory(t: Owner): string {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-test-'))
  chmodSync(directory, 0o755)
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

export interface Program {
  readonly process: ChildProcess
  /** Standard output and standard error so far. */
  output(): string
  /** Waits until `condition` holds. Rejects with the program's output when it ends first, or after a minute. */
  until(what: string, condition: () => boolean | Promise<boolean>): Promise<void>
  /** Sends the signal and waits for the end. */
  stop(signal?: NodeJS.Signals): Promise<void>
}

interface ProgramOptions extends SpawnOptions {
  /** For benchmarks: the only core that it may use. */
  readonly core?: number | undefined
  /** The network namespace to run in. Default: that of this process. */
  readonly namespace?: string | undefined
}

/** Starts a program and stops it after the test. */
export function startProgram(
  t: Owner,
  command: string,
  args: readonly string[],
  options: ProgramOptions = {},
): Program {
  const pinning = options.core === undefined ? [] : ['taskset', '-c', String(options.core)]
  const argv = [...pinning, findProgram(command) ?? command, ...args]
  const [file, ...words] = options.namespace === undefined ? argv : inside(options.namespace, argv)
  const child = spawn(file!, words, { ...options, stdio: ['ignore', 'pipe', 'pipe'] })
  let output = ''
  let ended = false
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()))
  const end = once(child, 'exit')
    .catch((error: Error) => (output += error.message))
    .then(() => (ended = true))
  const stop = async (signal: NodeJS.Signals = 'SIGTERM'): Promise<void> => {
    if (!ended) child.kill(signal)
    const timer = setTimeout(() => child.kill('SIGKILL'), 10_000)
    await end
    clearTimeout(timer)
  }
  t.teardown(() => stop())
  const until: Program['until'] = async (what, condition) => {
    await waitFor(
      what,
      async () => {
        if (await condition()) return true
        if (ended) throw new Hopeless(`${what}: ${command} has ended:\n${output}`)
        return output.slice(-2000)
      },
      { timeoutMs: 60_000, everyMs: 20, allowsForLoad: true },
    )
  }
  return { process: child, output: () => output, until, stop }
}

/** Whether something accepts TCP connections at this port. */
export function accepts(port: number, host = '127.0.0.1'): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, host)
    socket
      .on('error', () => resolve(false))
      .on('connect', () => {
        socket.destroy()
        resolve(true)
      })
  })
}
