/** The network cards, bonds and VLANs of this machine and their addresses, as the kernel has them. */
import { readdirSync, readlinkSync } from 'node:fs'
import { basename, join } from 'node:path'
import { networkInterfaces } from '../../libc/last-known.ts'
import { isManagedLink } from '../settings/links.ts'
import { readText } from '../settings/cards.ts'

export interface CardFacts {
  /** `card1` is the first in the firmware's order. */
  readonly name: string
  readonly mac: string
  /** The bond that it is a port of. */
  readonly bond?: string
  readonly hasLink: boolean
  /** With prefix length; link-local ones are left out. */
  readonly addresses: readonly string[]
}

/** `notOwn`: addresses to omit because they move between nodes. */
export function readCards(notOwn: ReadonlySet<string>, directory = '/sys/class/net'): readonly CardFacts[] {
  const interfaces = networkInterfaces()
  const names = entries(directory).filter((name) => name !== 'lo')
  const real = names.filter((name) => entries(join(directory, name)).includes('device'))
  const byName = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })
  // In a container, no interface has a hardware device.
  return (
    real.length === 0 ? names.sort(byName) : [...real.sort(byName), ...names.filter(isManagedLink).sort(byName)]
  ).map((name) => ({
    name,
    mac: readText(join(directory, name, 'bonding_slave/perm_hwaddr')) || readText(join(directory, name, 'address')),
    ...bondOf(join(directory, name)),
    // The carrier state is unreadable while the interface is down.
    hasLink: readText(join(directory, name, 'carrier')) === '1',
    addresses: (interfaces[name] ?? [])
      .filter(({ address, scopeid }) => !notOwn.has(address) && !scopeid)
      .map(({ cidr, address }) => cidr ?? address),
  }))
}

function bondOf(card: string): Pick<CardFacts, 'bond'> {
  try {
    return { bond: basename(readlinkSync(join(card, 'master'))) }
  } catch {
    return {}
  }
}

function entries(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    return []
  }
}
