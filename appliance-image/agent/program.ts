/** Runs system programs by absolute path, without a shell and with a fixed environment. */
import { spawn } from 'node:child_process'

/** A program's result. Output longer than `maxLength` is cut to its last whole lines. */
export interface Ended {
  /** -1: it could not be started, or was killed. */
  readonly code: number
  readonly output: string
  readonly errors: string
}

export interface RunOptions {
  /** Gets each line of its output as it comes. */
  readonly line?: (line: string) => void
  /** The program is killed after this time; 0: no limit. */
  readonly limitMs?: number
  /** Its standard input, for secrets: every user can read a program's arguments. */
  readonly input?: string
}

export type Run = (command: string, args: readonly string[], options?: RunOptions) => Promise<Ended>

/** Output limit, in characters. */
const maxLength = 4 * 1024 * 1024

/** Keeps the end of the output, which has the most recent events. */
function endOf(text: string): string {
  if (text.length <= maxLength) return text
  const lineEnd = text.indexOf('\n', text.length - maxLength)
  return text.slice(lineEnd < 0 ? -maxLength : lineEnd + 1)
}

/** Never rejects. */
export const run: Run = (command, args, { line, input, limitMs = 60_000 } = {}) =>
  new Promise((resolve) => {
    const bus = process.env['DBUS_SYSTEM_BUS_ADDRESS']
    const env = {
      PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
      LANG: 'C.UTF-8',
      ...(bus === undefined ? {} : { DBUS_SYSTEM_BUS_ADDRESS: bus }),
    }
    const child = spawn(command, args, {
      env,
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
      ...(limitMs === 0 ? {} : { timeout: limitMs, killSignal: 'SIGKILL' as const }),
    })
    let [output, errors, rest] = ['', '', '']
    child.stdin?.on('error', () => undefined).end(input)
    child.stdout!.setEncoding('utf8').on('data', (piece: string) => {
      output += piece
      if (output.length > 2 * maxLength) output = endOf(output)
      if (line === undefined) return
      const lines = (rest + piece).split(/[\r\n]/)
      rest = lines.pop()!.slice(-4096)
      for (const one of lines) line(one)
    })
    child.stderr!.setEncoding('utf8').on('data', (piece: string) => {
      errors += piece
      if (errors.length > 2 * maxLength) errors = endOf(errors)
    })
    child.on('error', (error) => resolve({ code: -1, output, errors: `${errors}${error.message}` }))
    child.on('close', (code) => resolve({ code: code ?? -1, output: endOf(output), errors: endOf(errors) }))
  })
