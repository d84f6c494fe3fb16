/** Recent events within fixed limits. A flood displaces its own events first, not those of other kinds or clients. Pure. */

export interface StoredEvent {
  readonly id: string
  /** Milliseconds since the epoch. */
  readonly time: number
  readonly kind: string
  readonly client: string
  readonly json: string
  /** The length of `json`. */
  readonly characters: number
}

export interface EventLimits {
  readonly events: number
  /** The limit on the total length of the events' JSON. */
  readonly characters: number
}

/** Up to this many events of a kind, a client is not taken for a flood. */
const clientShare = 100

/** Lists are sorted by time. */
interface Kind {
  readonly events: StoredEvent[]
  readonly byClient: Map<string, StoredEvent[]>
  /** The lists in `byClient` that exceed the share. */
  readonly floods: Set<StoredEvent[]>
  characters: number
}

export class EventStore<Event extends StoredEvent> {
  readonly #limits: EventLimits
  readonly #byId = new Map<string, Event>()
  readonly #kinds = new Map<string, Kind>()
  #characters = 0

  constructor(limits: EventLimits) {
    this.#limits = limits
  }

  /** By id, in the order in which they were added. */
  get events(): ReadonlyMap<string, Event> {
    return this.#byId
  }

  /** Adds an event, unless its id is already stored. */
  add(event: Event): void {
    if (this.#byId.has(event.id)) return
    const kind: Kind = this.#kinds.get(event.kind) ?? {
      events: [],
      byClient: new Map(),
      floods: new Set(),
      characters: 0,
    }
    const ofClient = kind.byClient.get(event.client) ?? []
    this.#byId.set(event.id, event)
    this.#kinds.set(event.kind, kind)
    kind.byClient.set(event.client, ofClient)
    for (const list of [kind.events, ofClient])
      list.splice(list.findLastIndex(({ time }) => time <= event.time) + 1, 0, event)
    if (ofClient.length > clientShare) kind.floods.add(ofClient)
    kind.characters += event.characters
    this.#characters += event.characters
    while (this.#characters > this.#limits.characters) this.#evict(({ characters }) => characters)
    while (this.#byId.size > this.#limits.events) this.#evict(({ events }) => events.length)
  }

  removeBefore(time: number): void {
    for (const kind of this.#kinds.values())
      while (kind.events.length > 0 && kind.events[0]!.time < time) this.#remove(kind, kind.events[0]!)
  }

  #evict(sizeOf: (kind: Kind) => number): void {
    const kind = largest(this.#kinds.values(), sizeOf)!
    this.#remove(kind, (largest(kind.floods, ({ length }) => length) ?? kind.events)[0]!)
  }

  #remove(kind: Kind, event: StoredEvent): void {
    const ofClient = kind.byClient.get(event.client)!
    for (const list of [kind.events, ofClient]) list.splice(list.indexOf(event), 1)
    if (ofClient.length <= clientShare) kind.floods.delete(ofClient)
    if (ofClient.length === 0) kind.byClient.delete(event.client)
    if (kind.events.length === 0) this.#kinds.delete(event.kind)
    kind.characters -= event.characters
    this.#characters -= event.characters
    this.#byId.delete(event.id)
  }
}

function largest<Item>(items: Iterable<Item>, sizeOf: (item: Item) => number): Item | undefined {
  let found: Item | undefined
  for (const item of items) if (found === undefined || sizeOf(item) > sizeOf(found)) found = item
  return found
}
