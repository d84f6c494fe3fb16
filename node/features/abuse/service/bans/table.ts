/**
 * The bans that a node knows. Nodes merge their tables entry by entry, and the higher version wins. Versions are a
 * Lamport clock, and times travel as durations, so wall clocks need not agree. Pure: times are parameters.
 */
import { crc32 } from 'node:zlib'

export const banReasons = ['requests', 'errors', 'manual'] as const
export type BanReason = (typeof banReasons)[number]

/** Entries, lifted bans included. A flood leaves room for operators, and for what other nodes have added meanwhile. */
export const banLimits = { automatic: 20_000, manual: 21_000, received: 32_000 } as const

export interface Ban {
  readonly listener: string
  /** As `clientName` writes it. */
  readonly client: string
  readonly reason: BanReason
  /** The route whose threshold was exceeded; otherwise empty. */
  readonly route: string
}

export interface BanEntry extends Ban {
  readonly version: number
  /** The node that wrote this version. It breaks ties. */
  readonly node: string
  /** The end of the ban on this node's monotonic clock; in the past for a lifted ban. */
  readonly untilMs: number
  /** An entry outlives every ban that it has replaced, or a node that missed it would bring that ban back. */
  readonly keepUntilMs: number
}

export const keyOf = ({ listener, client }: Pick<Ban, 'listener' | 'client'>): string => `${listener} ${client}`

const checksumOf = (entry: BanEntry): number => crc32(`${keyOf(entry)} ${entry.version} ${entry.node}`)

export class BanTable {
  readonly #nodeId: string
  readonly #entries = new Map<string, BanEntry>()
  #clock = 0
  #digest = 0

  constructor(nodeId: string) {
    this.#nodeId = nodeId
  }

  get entries(): ReadonlyMap<string, BanEntry> {
    return this.#entries
  }

  /** Equal on nodes that have the same entries. A sum, because CRCs are linear and would cancel out under XOR. */
  get digest(): number {
    return this.#digest
  }

  active(nowMs: number): BanEntry[] {
    return [...this.#entries.values()].filter(({ untilMs }) => untilMs > nowMs)
  }

  isBanned(ban: Pick<Ban, 'listener' | 'client'>, nowMs: number): boolean {
    return (this.#entries.get(keyOf(ban))?.untilMs ?? nowMs) > nowMs
  }

  /** Bans a client, or lifts its ban with a duration of 0. @returns undefined: the table is full */
  write(
    { listener, client, reason, route }: Ban,
    durationMs: number,
    nowMs: number,
    node: string = this.#nodeId,
  ): BanEntry | undefined {
    const untilMs = nowMs + durationMs
    const origin = { version: ++this.#clock, node }
    const entry = { listener, client, reason, route, ...origin, untilMs, keepUntilMs: untilMs }
    return this.#put(entry, reason === 'manual' ? banLimits.manual : banLimits.automatic)
  }

  /** Takes an entry of another node. @returns undefined: nothing has changed */
  merge(entry: BanEntry): BanEntry | undefined {
    this.#clock = Math.max(this.#clock, entry.version)
    const known = this.#entries.get(keyOf(entry))
    const isNewer =
      known === undefined ||
      entry.version > known.version ||
      (entry.version === known.version && entry.node > known.node)
    return isNewer ? this.#put(entry, banLimits.received) : undefined
  }

  expire(nowMs: number): void {
    for (const [key, entry] of this.#entries) {
      if (entry.keepUntilMs > nowMs) continue
      this.#entries.delete(key)
      this.#digest = (this.#digest - checksumOf(entry)) | 0
    }
  }

  #put(entry: BanEntry, limit: number): BanEntry | undefined {
    const key = keyOf(entry)
    const known = this.#entries.get(key)
    if (known === undefined && this.#entries.size >= limit) return undefined
    const stored = { ...entry, keepUntilMs: Math.max(entry.keepUntilMs, known?.keepUntilMs ?? -Infinity) }
    this.#entries.set(key, stored)
    this.#digest = (this.#digest + checksumOf(stored) - (known === undefined ? 0 : checksumOf(known))) | 0
    return stored
  }
}
