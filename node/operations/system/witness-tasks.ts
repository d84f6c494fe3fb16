/** The witness's side of `witness-queue.ts`: polls every node, runs its tasks, and sends back the outcomes. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Peer } from '../../../consensus/core/types.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { askMember, jsonOf } from '../updates/member.ts'
import { nodesOf } from '../updates/witness.ts'
import { clockState } from './clock.ts'
import { LocalMachine } from './local-machine.ts'
import { encodeOutcome } from './task.ts'
import { type Assignment, pollMs } from './witness-queue.ts'

const retryMs = 5000

export class WitnessTasks {
  readonly #directory: string
  readonly #log: Log
  readonly #machine: LocalMachine
  readonly #polled = new Set<string>()
  readonly #running = new Set<Promise<void>>()

  constructor(directory: string, log: Log) {
    this.#directory = directory
    this.#log = log
    this.#machine = new LocalMachine(directory)
  }

  /** Runs until the process ends, and follows changes of the membership. */
  async serve(): Promise<never> {
    for (; ; await sleep(retryMs)) {
      for (const { id } of this.#nodes()) if (!this.#polled.has(id)) void this.#poll(id)
    }
  }

  /** Resolves when the outcomes of the running tasks have been sent. */
  async flush(): Promise<void> {
    await Promise.all(this.#running)
  }

  #nodes(): Peer[] {
    try {
      return nodesOf(this.#directory)
    } catch {
      // The identity is being replaced.
      return []
    }
  }

  async #poll(id: string): Promise<void> {
    this.#polled.add(id)
    let lastError = ''
    for (let peer; (peer = this.#nodes().find((node) => node.id === id)) !== undefined;) {
      try {
        const clock = await clockState().catch(() => 'unknown')
        for (const assignment of (await this.#post(peer, 'poll', { clock })) as Assignment[]) {
          const running: Promise<void> = this.#run(peer, assignment).finally(() => this.#running.delete(running))
          this.#running.add(running)
        }
        lastError = ''
      } catch (error) {
        const { message } = error as Error
        if (message !== lastError) this.#log('warn', `cannot poll ${id} for tasks: ${message}`)
        lastError = message
        await sleep(retryMs)
      }
    }
    this.#polled.delete(id)
  }

  async #run(peer: Peer, { id, task }: Assignment): Promise<void> {
    await this.#post(peer, `outcomes/${id}`, encodeOutcome(await this.#machine.run(task))).catch((error: Error) =>
      this.#log('warn', `cannot send the outcome of ${task.kind} to ${peer.id}: ${error.message}`),
    )
  }

  async #post(peer: Peer, path: string, body: unknown): Promise<unknown> {
    const options = { body, timeoutMs: pollMs + 10_000 }
    return jsonOf(await askMember(this.#directory, peer, 'POST', `/api/v1/system-relay/${path}`, options))
  }
}
