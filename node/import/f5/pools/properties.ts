/** Reads numbers, and reports the properties that the translation of pools leaves out. Pure. */
import { ltmPoolsMessages } from '../../../../messages/en/ltm-pools.ts'
import type { Context } from '../file/context.ts'
import { entryOf, type Entry } from '../file/objects.ts'

export type Block = Parameters<typeof entryOf>[0]

export interface Properties {
  /** Translated by the caller, or without effect on traffic. */
  readonly handled: ReadonlySet<string>
  /** Without a counterpart, each with the value at which nothing is lost. */
  readonly lost: ReadonlyMap<string, string | undefined>
}

/** Both lists are separated by spaces. An entry of `lost` is `name` or `name=default`. */
export function properties(handled: string, lost: string): Properties {
  return {
    handled: new Set(`description app-service partition metadata ${handled}`.split(/\s+/)),
    lost: new Map(lost.split(/\s+/).map((pair) => [pair.split('=')[0]!, pair.split('=')[1]])),
  }
}

/** @param unknown what a property in neither list does */
export function reportRest(
  block: Block,
  { handled, lost }: Properties,
  unknown: 'locks' | 'noted',
  context: Context,
): void {
  for (const entry of block?.entries ?? []) {
    const { key: name } = entry
    if (handled.has(name)) continue
    // The value may be a credential.
    const source = { ...entry, text: name }
    if (!lost.has(name) && unknown === 'locks') context.lock(source, ltmPoolsMessages.unknown({ name }))
    else if (!isDefault(entry, lost.get(name))) context.note('skipped', source, ltmPoolsMessages.unsupported({ name }))
  }
}

function isDefault({ words, entries = [] }: Entry, value: string | undefined): boolean {
  const defaults = value === undefined ? ['disabled', 'no', '0'] : [value]
  return entries.length === 0 && ['', 'none', ...defaults].includes(words.join(' '))
}

/** A whole number up to `max`. Any other value gets a note. */
export function numberOf(block: Block, name: string, fallback: number, max: number, context: Context): number {
  const entry = entryOf(block, name)
  if (entry === undefined) return fallback
  const text = entry.words.join(' ')
  const number = text === 'indefinite' ? Infinity : /^\d+$/.test(text) ? Number(text) : undefined
  const value = Math.min(number ?? fallback, max)
  if (value !== number) context.note('differs', entry, ltmPoolsMessages.number({ name, max, value }))
  return value
}
