/** Draws the sequence of events from a seed, and groups it into rounds. Pure. */
import { seededRandom } from '../measure/random.ts'
import { limitedSites, operatorSite, sites, tieredSite, type Origin, type Site, type Software } from './sites.ts'

const frequent = ['pause-holder', 'pause-others', 'pause-together', 'silent-port'] as const

/** The harmless events of each kind, dealt in turn. A name that is listed twice comes twice as often. */
const decks = {
  servers: [
    'database-away',
    'refused-database',
    'reload-gunicorn',
    'polled-url',
    'deployment',
    'rolling-restart',
    'reload-apache',
    'refused-web',
  ],
  operator: ['canary', 'switch-servers', 'rename-pool'],
  machines: [
    'pause-holder',
    'pause-others',
    'pause-together',
    'silent-port',
    'silent-switch',
    'slow-disk',
    'slow-disk-pause',
    'restart',
    // A restart in turn waits for two drains, and takes as long as seven other events.
    ...frequent,
    ...frequent,
    'silent-switch',
    'slow-disk-pause',
  ],
} as const
/** The real faults that are mixed in, also in turn. */
const controls = {
  servers: ['broken-server'],
  operator: [],
  machines: ['power-off', 'kill-holder', 'power-off-standby'],
} as const
const eventsPerControl: Record<Kind, number> = { servers: 20, operator: Infinity, machines: 10 }
/** More sites at once would load two cores enough to disturb the timing. */
const maxEventsPerRound: number = 8

export type Kind = keyof typeof decks
export type EventName = (typeof decks)[Kind][number] | (typeof controls)[Kind][number]
/** As at the start of the event. */
export type Role = 'holder' | 'standby' | 'witness'

export const kinds = Object.keys(decks) as readonly Kind[]
export const namesOf = (kind: Kind): EventName[] => [...new Set([...decks[kind], ...controls[kind]])]
const isControl = (name: EventName): boolean =>
  Object.values(controls).some((names) => names.some((one) => one === name))

export interface DrawnEvent {
  readonly number: number
  readonly kind: Kind
  readonly name: EventName
  readonly isControl: boolean
  /** The seed of its clients' schedule. */
  readonly seed: number
  /** The sites that have clients during the event. */
  readonly sites: readonly Site[]
  /** Requests per second on each site. */
  readonly rate: number
  /** From the start of the clients to the event. */
  readonly leadMs: number
  readonly lengthMs: number
  readonly syncMs: number
  readonly targets: readonly Role[]
}

/** Events that run at the same time, each on a site of its own. */
export type Round = readonly DrawnEvent[]

const lengthsMs: Partial<Record<EventName, readonly [number, number]>> = {
  'database-away': [10_000, 10_000],
  'refused-database': [300, 1000],
  'refused-web': [300, 1000],
  'reload-gunicorn': [20_000, 20_000],
  'reload-apache': [20_000, 20_000],
  'polled-url': [20_000, 20_000],
  deployment: [8000, 20_000],
  'rolling-restart': [1000, 5000],
  'broken-server': [20_000, 20_000],
  'power-off': [8000, 8000],
  'kill-holder': [8000, 8000],
  'power-off-standby': [8000, 8000],
}
const pauseMs = [300, 2500] as const

/** These events are so short, or hit so few requests, that a quiet site would show nothing. */
const leastRates: Partial<Record<EventName, number>> = {
  'refused-database': 10,
  'refused-web': 10,
  'reload-gunicorn': 15,
  'reload-apache': 15,
  'broken-server': 15,
}

const softwareOf: Partial<Record<EventName, Software>> = {
  'refused-database': 'database',
  'reload-gunicorn': 'gunicorn',
  'reload-apache': 'apache',
}

const targetChoices: Partial<Record<EventName, readonly (readonly Role[])[]>> = {
  'pause-holder': [['holder']],
  'slow-disk-pause': [['holder']],
  'power-off': [['holder']],
  'kill-holder': [['holder']],
  'power-off-standby': [['standby']],
  'pause-others': [['standby'], ['witness'], ['standby', 'witness']],
  'pause-together': [
    ['holder', 'standby'],
    ['holder', 'witness'],
    ['holder', 'standby', 'witness'],
  ],
  'silent-port': [['holder'], ['holder'], ['standby'], ['witness']],
  restart: [
    ['standby', 'holder', 'witness'],
    ['witness', 'standby', 'holder'],
    ['holder', 'standby', 'witness'],
  ],
}

/** Whether the event stops its machines, which ends their long-lived connections on any system. */
export const endsConnections = (name: EventName): boolean =>
  name === 'restart' || controls.machines.some((control) => control === name)

const candidates = (origin: Origin, software: Software): Site[] =>
  sites.filter((site) => site.software === software && (site.origin === origin || software === 'database'))

interface Dealt {
  readonly kind: Kind
  readonly name: EventName
  readonly origin: Origin
}

function deal(count: number, only: string | undefined): Dealt[] {
  const deck = kinds.flatMap((kind) => {
    const names = only === undefined || only === kind ? decks[kind] : namesOf(kind).filter((name) => name === only)
    return names.map((name) => ({ kind, name }))
  })
  const dealt = Array.from({ length: count }, (_, i): Dealt => {
    const card = deck[i % deck.length]!
    // An import has no passive health checks, as HAProxy has none, so it cannot be better in the control.
    const isPublished = Math.floor(i / deck.length) % 2 === 0 || card.name === 'broken-server'
    return { ...card, origin: isPublished ? 'published' : 'imported' }
  })
  const mixedIn = kinds.flatMap((kind): Dealt[] => {
    if (only !== undefined && only !== kind) return []
    const names = controls[kind]
    const length = Math.ceil(dealt.filter((event) => event.kind === kind).length / eventsPerControl[kind])
    return Array.from({ length }, (_, i) => ({ kind, name: names[i % names.length]!, origin: 'published' }))
  })
  return [...dealt, ...mixedIn]
}

function withDetails({ kind, name, origin }: Dealt, number: number, random: () => number): DrawnEvent {
  const between = (least: number, most: number): number => Math.round(least + random() * (most - least))
  /** Small values are as frequent as large ones. */
  const logarithmic = (least: number, most: number): number => Math.round(least * (most / least) ** random())
  const choices = targetChoices[name] ?? [[]]
  const sitesByKind: Record<Kind, Site[]> = {
    servers: candidates(origin, softwareOf[name] ?? 'app').slice(0, 1),
    operator: [operatorSite(number)],
    machines: [
      candidates('published', 'app')[0]!,
      candidates('imported', 'app')[0]!,
      ...candidates(origin, 'database'),
      tieredSite,
      ...limitedSites,
    ],
  }
  return {
    number,
    kind,
    name,
    isControl: isControl(name),
    seed: between(0, 2 ** 31),
    sites: sitesByKind[kind],
    rate: logarithmic(leastRates[name] ?? 3, 40),
    leadMs: kind === 'machines' ? between(1500, 2500) : between(3000, 5000),
    lengthMs: between(...(lengthsMs[name] ?? pauseMs)),
    syncMs: logarithmic(100, 2000),
    targets: choices[Math.floor(random() * choices.length)]!,
  }
}

/** Puts a server event into the first round that has a free site of its origin and software. */
function place(event: DrawnEvent, rounds: DrawnEvent[][]): void {
  const { origin, software } = event.sites[0]!
  for (const round of event.kind === 'servers' ? rounds : []) {
    const free = candidates(origin, software).find((site) => round.every((other) => other.sites[0] !== site))
    if (free !== undefined && round.length < maxEventsPerRound) return void round.push({ ...event, sites: [free] })
  }
  rounds.push([event])
}

/**
 * Draws `count` harmless events, and adds the controls. Server events come first, and machine events last.
 * @param only a kind, or the name of an event, which then gets no controls
 */
export function drawRounds(seed: number, count: number, only?: string): Round[] {
  const random = seededRandom(seed)
  // Events that end connections stay in the first half, so that the final watch sees survivors of many pauses.
  const ordered = deal(count, only)
    .map((dealt) => ({ dealt, key: kinds.indexOf(dealt.kind) + random() * (endsConnections(dealt.name) ? 0.5 : 1) }))
    .toSorted((a, b) => a.key - b.key)
  const rounds: DrawnEvent[][] = []
  for (const [i, { dealt }] of ordered.entries()) place(withDetails(dealt, i + 1, random), rounds)
  return rounds
}

/** One line, such as `7 pause-holder (holder, 1200 ms, 12/s)`. */
export function describeEvent(event: DrawnEvent): string {
  const hasLength = event.kind !== 'operator' && event.name !== 'restart' && event.name !== 'slow-disk'
  const details = [
    event.kind === 'machines' ? event.targets.join('+') : event.sites[0]!.origin,
    hasLength ? `${event.lengthMs} ms` : '',
    event.name.startsWith('slow-disk') ? `syncs ${event.syncMs} ms` : '',
    `${event.rate}/s`,
  ]
  return `${event.number} ${event.name} (${details.filter((detail) => detail !== '').join(', ')})`
}
