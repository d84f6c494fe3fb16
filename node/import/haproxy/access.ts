/** Ordered accept and reject entries by source address as the `allow` and `deny` lists of a listener. Pure. */
import { contains, readNetwork, type Network } from '../../config/values/cidr.ts'
import { addressOf } from '../draft/draft.ts'
import type { Context, Entry } from './model.ts'

export interface Access {
  /** undefined: every address may connect that `deny` does not name. */
  readonly allow: readonly string[] | undefined
  readonly deny: readonly string[]
}

export const denyAll: Access = { allow: undefined, deny: ['0.0.0.0/0', '::/0'] }

export function testsOnlySources({ match }: Entry): boolean {
  return Object.keys(match).every((key) => key === 'sources')
}

function networks(texts: readonly string[]): Network[] {
  return texts.map(readNetwork).flatMap((read) => (read.ok ? [read.network] : []))
}

function textOf({ bytes, bits }: Network): string {
  const groups = Array.from({ length: 8 }, (_, i) => (bytes[2 * i]! * 256 + bytes[2 * i + 1]!).toString(16))
  return `${bytes.length === 4 ? bytes.join('.') : addressOf(groups.join(':'))}/${bits}`
}

/** The parts of a network that lie outside all holes. */
function subtract(network: Network, holes: readonly Network[]): Network[] {
  if (holes.some((hole) => hole.bits <= network.bits && contains(hole, network.bytes))) return []
  const inside = holes.filter((hole) => contains(network, hole.bytes))
  if (inside.length === 0) return [network]
  const upper = network.bytes.map((byte, i) => (i === network.bits >> 3 ? byte | (0x80 >> (network.bits & 7)) : byte))
  return [network.bytes, upper].flatMap((bytes) => subtract({ ...network, bytes, bits: network.bits + 1 }, inside))
}

/**
 * @param entries test only sources; those without a backend reject
 * @returns undefined: they are too many to combine
 */
export function accessOf(entries: readonly Entry[], budget: Context['budget']): Access | undefined {
  let accepted: string[] = []
  let deny: string[] = []
  for (const {
    match: { sources },
    outcome,
  } of entries) {
    const accepts = outcome.backend !== undefined
    if (sources === undefined) {
      if (accepts) break
      return accepted.length === 0 ? denyAll : { allow: [...new Set(accepted)], deny }
    }
    if (accepts) accepted = accepted.concat(sources)
    else if (accepted.length === 0) deny = deny.concat(sources)
    else {
      budget.steps -= (sources.length * accepted.length) / 16 + accepted.length
      if (budget.steps < 0) return undefined
      // A deny list wins over an allow list, so what was accepted earlier is cut out of it.
      const holes = networks(accepted)
      deny = deny.concat(
        networks(sources)
          .flatMap((network) => subtract(network, holes))
          .map(textOf),
      )
    }
  }
  return { allow: undefined, deny }
}
