/** One site's round-trip times by client prefix: bounded, ageing, and readable as a stream of changes. */
import { BoundedMap } from '../../../../../libc/bounded-map.ts'
import { isPrefix } from './client-prefix.ts'

/** It carries an age rather than a time, so that clocks need not agree. */
export type RttSample = readonly [prefix: string, rttMs: number, ageMs: number]

export const maxPrefixes = 10_000
export const maxAgeMs = 6 * 3600_000
export const maxSamplesPerMessage = 2000
/** The weight of a new measurement in the moving average. */
const smoothing = 0.25
/** A received sample must be this much newer than the entry. Otherwise two nodes would echo it forever. */
const echoMs = 1000

interface Entry {
  readonly rttMs: number
  readonly measuredAtMs: number
  readonly version: number
}

export function isRttSamples(value: unknown): value is readonly RttSample[] {
  const isSample = (sample: unknown): boolean =>
    Array.isArray(sample) && isPrefix(sample[0]) && [sample[1], sample[2]].every((n) => Number.isFinite(n) && n >= 0)
  return Array.isArray(value) && value.length <= maxSamplesPerMessage && value.every(isSample)
}

export class RttTable {
  /** In the order of their versions. */
  readonly #entries = new BoundedMap<string, Entry>(maxPrefixes)
  #version = 0

  get entries(): ReadonlyMap<string, { readonly rttMs: number }> {
    return this.#entries
  }

  /** Adds a measurement of this node. */
  measure(prefix: string, rttMs: number, nowMs: number): void {
    const before = this.#entries.get(prefix)?.rttMs ?? rttMs
    this.#set(prefix, Math.round(100 * (before + smoothing * (rttMs - before))) / 100, nowMs)
  }

  /** Adds the samples of another node's table. */
  merge(samples: readonly RttSample[], nowMs: number): void {
    for (const [prefix, rttMs, ageMs] of samples) {
      const knownAtMs = this.#entries.get(prefix)?.measuredAtMs ?? -Infinity
      if (ageMs < maxAgeMs && nowMs - ageMs >= knownAtMs + echoMs) this.#set(prefix, rttMs, nowMs - ageMs)
    }
  }

  /** One message of changes after `version` (0 at first), and the version to continue from. */
  changesAfter(version: number, nowMs: number): { readonly samples: RttSample[]; readonly version: number } {
    const samples: RttSample[] = []
    if (version === this.#version) return { samples, version }
    for (const [prefix, entry] of this.#entries) {
      if (entry.version <= version) continue
      samples.push([prefix, entry.rttMs, Math.round(nowMs - entry.measuredAtMs)])
      if (samples.length === maxSamplesPerMessage) return { samples, version: entry.version }
    }
    return { samples, version: this.#version }
  }

  expire(nowMs: number): void {
    for (const [prefix, { measuredAtMs }] of this.#entries)
      if (nowMs - measuredAtMs >= maxAgeMs) this.#entries.delete(prefix)
  }

  #set(prefix: string, rttMs: number, measuredAtMs: number): void {
    this.#entries.setNewest(prefix, { rttMs, measuredAtMs, version: ++this.#version })
  }
}
