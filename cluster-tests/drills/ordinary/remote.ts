/** Commands to a program on a lab host, over Node.js's IPC channel. Each command gets one reply. */
import type { ChildProcess } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { LabHost } from '../../lab/lab.ts'

interface Envelope<T> {
  readonly id: number
  readonly body: T
}

/** The program's side. It ends with the drill. */
export function serveCommands<Command>(handle: (command: Command) => Promise<unknown>): void {
  process.on('message', ({ id, body }: Envelope<Command>) => {
    void handle(body).then((reply) => process.send!({ id, body: reply }))
  })
  process.on('disconnect', () => process.exit(0))
}

/** The drill's side. */
export class Remote<Command, Reply = void> {
  readonly #child: ChildProcess
  readonly #pending = new Map<number, PromiseWithResolvers<Reply>>()
  #lastId: number = 0

  constructor(host: LabHost, program: URL, ...args: string[]) {
    this.#child = host.spawn([process.execPath, fileURLToPath(program), ...args], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    this.#child.on('message', ({ id, body }: Envelope<Reply>) => this.#pending.get(id)?.resolve(body))
    this.#child.on('exit', () => {
      for (const { reject } of this.#pending.values()) reject(new Error(`the program on ${host.name} has ended`))
    })
  }

  /** Rejects if the program has ended. */
  send(body: Command): Promise<Reply> {
    const id = ++this.#lastId
    const reply = Promise.withResolvers<Reply>()
    this.#pending.set(id, reply)
    this.#child.send({ id, body }, (error) => error && reply.reject(error))
    return reply.promise.finally(() => this.#pending.delete(id))
  }
}
