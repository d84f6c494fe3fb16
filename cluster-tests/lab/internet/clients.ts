/** Starts the groups of internet clients. Each has one link and one address, which all its users share. */
import { once } from 'node:events'
import { findProgram } from '../../../testing/find-program.ts'
import type { Owner } from '../program.ts'
import { protocols as allProtocols, type Protocol, type Target } from './calls.ts'
import { canStartLink, startLink } from './link.ts'
import { startRemote } from './remote-program.ts'
import type { Score } from './score.ts'
import type { HabitName, UsersOptions } from './users.ts'

const browsing: readonly HabitName[] = ['page', 'form', 'first visit', 'download']
const groups = [
  ...[20, 100, 300].map((roundTripMs) => ({ group: `${roundTripMs} ms`, habits: browsing, roundTripMs, megabits: 20 })),
  { group: 'slow line', habits: ['slow download'] as const, roundTripMs: 100, megabits: 2, queueMs: 500 },
]

export interface ClientsOptions extends Target {
  /** The namespace at which the links end. Default: that of this process. */
  readonly near?: string
  /** Default: all. */
  readonly protocols?: readonly Protocol[]
  /** The names of the groups. Default: all. */
  readonly only?: readonly string[]
  /** Default: 1 % in each direction. */
  readonly loss?: number
  readonly seed?: number
}

export interface InternetClients {
  /** Waits for the requests in flight, and returns a score for each group and protocol. */
  stop(): Promise<Score[]>
}

/** What this machine lacks; empty if nothing. */
export function whyNoInternetClients(): string {
  if (!canStartLink) return 'needs root, /dev/net/tun and cc'
  return findProgram('gtlsclient') === undefined ? 'needs gtlsclient' : ''
}

export async function startClients(owner: Owner, options: ClientsOptions): Promise<InternetClients> {
  const { near, address, authority, protocols = allProtocols, loss = 0.01, seed = 1 } = options
  const chosen = groups.filter(({ group }) => options.only?.includes(group) ?? true)
  const running = await Promise.all(
    chosen.map(async ({ group, habits, ...path }, index) => {
      const { far } = await startLink(owner, { ...path, near, index, loss, seed: seed + index })
      const settings: UsersOptions = { group, habits, protocols, address, authority, seed }
      const program = await startRemote(owner, 'users.ts', JSON.stringify(settings), far)
      return { program, closed: once(program.process, 'close') }
    }),
  )
  return {
    async stop() {
      for (const { program } of running) program.process.kill('SIGTERM')
      await Promise.all(running.map(({ closed }) => closed))
      return running.flatMap(({ program }) => {
        const scores = /^scores (.*)/m.exec(program.output())?.[1]
        if (scores === undefined) throw new Error(`the internet clients ended without scores:\n${program.output()}`)
        return JSON.parse(scores) as Score[]
      })
    },
  }
}
