/** What goes into the decision about a DNS response, and what comes out. `ZoneState` can be sent to another thread. */
import type { Answer } from 'dns-packet'
import type { AddressWords } from '../../config/values/address-errors.ts'

/** A drained or overloaded target is used only when no target is up. */
export type TargetState = 'up' | 'overloaded' | 'drained' | 'down'

/** @param name canonical, as `ownerName` returns it */
export function targetKey(name: string, address: string): string {
  return `${name} ${address}`
}

/**
 * Round-trip times in milliseconds, by client network and then by site. A network is written like `192.0.2.0/24` or
 * `2001:db8:1::/48`, with the lengths of `roundTripPrefix`.
 */
export type RoundTrips = ReadonlyMap<string, ReadonlyMap<string, number>>
export const roundTripPrefix = { 4: 24, 6: 48 } as const

/** What changes without a new configuration. An update leaves out the parts that stay. */
export interface ZoneState {
  /** By `targetKey`. A target that is missing is down. */
  readonly targets?: ReadonlyMap<string, TargetState>
  readonly roundTrips?: RoundTrips
  /** TXT values of pending ACME challenges, by canonical name. */
  readonly challenges?: ReadonlyMap<string, readonly string[]>
  /** The MMDB file with countries; null: none. */
  readonly countryDatabase?: SharedArrayBuffer | null
}

/** The address of the client subnet option if its source prefix length is above 0, else the source of the query. */
export interface Client {
  family: 4 | 6
  readonly words: AddressWords
}

/** The records are in the form that `dns-packet` encodes, with names in lower case. */
export interface ZoneResponse {
  /** Every response but REFUSED is authoritative. */
  readonly rcode: 'NOERROR' | 'NXDOMAIN' | 'REFUSED'
  readonly answers: readonly Answer[]
  readonly authorities: readonly Answer[]
  /** Optional data, which can be left out without setting TC. */
  readonly additionals: readonly Answer[]
}

/**
 * The possible responses to one question. It may be cached, with its encoded responses, until `Authority.generation`
 * changes. Changes of target state and round-trip times do not invalidate it.
 */
export interface Lookup {
  /** The zone that has the name; undefined for REFUSED. */
  readonly zone: string | undefined
  /** The same object for the same `choice`. */
  response(choice: number): ZoneResponse
  /**
   * Chooses the response for a client, and sets `scope`. Allocates nothing.
   * @param random in [0, 1)
   * @returns a small non-negative integer; always 0 for static records
   */
  choose(client: Client, random: number): number
  /** SCOPE PREFIX-LENGTH (RFC 7871) of the last choice; 0 if it is the same for all clients. */
  readonly scope: number
}
