/** Plays the same rounds on several systems at the same time, and judges each Haechi against the peer. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Owner } from '../../lab/program.ts'
import { Contestant, peerName } from './contestant.ts'
import { describeEvent, type DrawnEvent, type Round } from './draw.ts'
import type { Figures } from './figures.ts'
import { verdict } from './verdict.ts'

export interface DrillOptions {
  readonly rounds: readonly Round[]
  /** `peer`, `tree` or commits. */
  readonly systems: readonly string[]
  /** The prefix of the labs' names. */
  readonly labName: string
  /** How long the clients continue after the last machine event. */
  readonly watchMs: number
  readonly log: (line: string) => void
}

export interface EventResult {
  readonly event: DrawnEvent
  /** By system. */
  readonly figures: Readonly<Record<string, Figures>>
  /** By system, without the peer. Empty: the event passed. */
  readonly problems: Readonly<Record<string, readonly string[]>>
}

function resultOf(event: DrawnEvent, contestants: readonly Contestant[]): EventResult {
  const figures: Record<string, Figures> = {}
  for (const contestant of contestants) {
    const own = contestant.figures(event)
    if (own !== undefined) figures[contestant.name] = own
  }
  const judged = Object.entries(figures).filter(([name]) => name !== peerName)
  const problems = Object.fromEntries(judged.map(([name, own]) => [name, verdict(event, own, figures[peerName])]))
  return { event, figures, problems }
}

function progress({ event, problems }: EventResult): string {
  const verdicts = Object.entries(problems).map(([name, own]) => `${name}: ${own.join('; ') || 'ok'}`)
  return [describeEvent(event), ...verdicts].join('\n    ')
}

/** `owner` removes the labs. @throws Error if a system cannot be set up */
export async function ordinaryDrill(owner: Owner, options: DrillOptions): Promise<EventResult[]> {
  const { rounds, systems, labName, watchMs, log } = options
  const events = rounds.flat().toSorted((a, b) => a.number - b.number)
  const contestants: Contestant[] = []
  for (const [i, name] of systems.entries()) contestants.push(await Contestant.create(owner, name, `${labName}-${i}`))
  /** Lets all finish before it throws, so that nothing is started while the labs are removed. */
  const onAll = async (step: (contestant: Contestant) => Promise<void>): Promise<void> => {
    for (const [i, outcome] of (await Promise.allSettled(contestants.map(step))).entries())
      if (outcome.status === 'rejected') throw new Error(`${systems[i]}: ${(outcome.reason as Error).message}`)
  }
  log(`setting up ${systems.join(', ')} for ${events.length} events in ${rounds.length} rounds`)
  await onAll((contestant) => contestant.start(events))
  await onAll((contestant) => contestant.prepare())
  // The systems wait for each other, so that the start of a node on one never delays a failover on another.
  for (const round of rounds) {
    await onAll((contestant) => contestant.lead(round))
    await onAll((contestant) => contestant.play(round))
    for (const event of round) log(progress(resultOf(event, contestants)))
  }
  if (watchMs > 0 && events.at(-1)?.kind === 'machines') {
    log(`watching the clients for ${watchMs / 1000} s`)
    await delay(watchMs)
  }
  await onAll((contestant) => contestant.finish())
  return events.map((event) => resultOf(event, contestants))
}
