/** Runs `agent-program.ts`, or another program with its protocol, on a lab host and calls its commands. */
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Writable } from 'node:stream'
import type { LabHost } from '../../lab/lab.ts'
import type { Commands } from './agent-program.ts'

export class Agent<Known extends Record<keyof Known, (...options: never[]) => unknown> = Commands> {
  readonly #input: Writable
  readonly #results: AsyncIterator<string>

  /** The program ends with the lab. */
  constructor(host: LabHost, program: string = join(import.meta.dirname, 'agent-program.ts')) {
    const child = host.spawn([process.execPath, program], { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#input = child.stdin!.on('error', () => {})
    this.#results = createInterface({ input: child.stdout! })[Symbol.asyncIterator]()
  }

  /** @throws Error when the program has ended. */
  async call<Name extends keyof Known & string>(
    name: Name,
    ...options: Parameters<Known[Name]>
  ): Promise<Awaited<ReturnType<Known[Name]>>> {
    this.#input.write(`${JSON.stringify([name, ...options])}\n`)
    const result = await this.#results.next()
    if (result.done === true) throw new Error(`the traffic agent ended during "${name}"`)
    return JSON.parse(result.value) as Awaited<ReturnType<Known[Name]>>
  }
}
