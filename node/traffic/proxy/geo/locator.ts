/** Finds the country and the network of an address in the node's databases, on a worker or on the main thread. */
import { parseAddress } from '../../../config/values/address-errors.ts'
import { GeoDatabase } from './database.ts'
import { noRecord, type GeoRecord } from './record.ts'

/** Databases that `GeoDatabase` accepts, in shared memory. Undefined: none is configured, or it could not be loaded. */
export interface GeoMemory {
  readonly country: SharedArrayBuffer | undefined
  readonly asn: SharedArrayBuffer | undefined
}

export interface GeoChannel {
  readonly state: GeoMemory
  readonly toWorker: never
  readonly toService: never
}

export interface Location extends GeoRecord {
  /** All addresses that share this prefix have the same records. Of an IPv4-mapped address: counted as in IPv4. */
  readonly prefixLength: number
  /** Private (RFC 1918, RFC 4193), shared (RFC 6598), loopback or link-local. */
  readonly isPrivate: boolean
}

const nowhere: Location = { ...noRecord, prefixLength: 0, isPrivate: false }

export class Locator {
  readonly #source: { readonly state: GeoMemory | undefined }
  readonly #words = new Uint32Array(4)
  #memory: GeoMemory | undefined
  #country: GeoDatabase | undefined
  #asn: GeoDatabase | undefined
  #clients = new WeakMap<Uint8Array, Location>()

  /** @param source read again for each lookup, so that a replaced database applies to open connections too */
  constructor(source: { readonly state: GeoMemory | undefined }) {
    this.#source = source
  }

  has(database: keyof GeoMemory): boolean {
    return this.#source.state?.[database] !== undefined
  }

  /** Looks up once per connection. @param address as text; the same object for all requests of a connection */
  ofClient(address: Uint8Array): Location {
    this.#refresh()
    let location = this.#clients.get(address)
    if (location === undefined) this.#clients.set(address, (location = this.locate(String.fromCharCode(...address))))
    return location
  }

  locate(address: string): Location {
    this.#refresh()
    const words = this.#words
    const zone = address.indexOf('%')
    const family = parseAddress(zone < 0 ? address : address.slice(0, zone), words)
    if (family === 0) return nowhere
    const { country, continent } = this.#country?.find(family, words) ?? noRecord
    const { asn, organization } = this.#asn?.find(family, words) ?? noRecord
    const prefixLength = Math.max(this.#country?.prefixLength ?? 0, this.#asn?.prefixLength ?? 0)
    return { country, continent, asn, organization, prefixLength, isPrivate: isPrivate(family, words) }
  }

  #refresh(): void {
    const memory = this.#source.state
    if (memory === this.#memory) return
    this.#memory = memory
    this.#country = memory?.country && new GeoDatabase(Buffer.from(memory.country))
    this.#asn = memory?.asn && new GeoDatabase(Buffer.from(memory.asn))
    this.#clients = new WeakMap()
  }
}

/** The first 32 bits of each network, and its prefix length. */
const privateNetworks = {
  4: [
    [0x0a000000, 8],
    [0x64400000, 10],
    [0x7f000000, 8],
    [0xa9fe0000, 16],
    [0xac100000, 12],
    [0xc0a80000, 16],
  ],
  6: [
    [0xfc000000, 7],
    [0xfe800000, 10],
  ],
} as const

export function isPrivate(family: 4 | 6, words: Uint32Array): boolean {
  if (family === 6 && (words[0]! | words[1]! | words[2]!) === 0 && words[3] === 1) return true
  return privateNetworks[family].some(([network, bits]) => (words[0]! ^ network) >>> (32 - bits) === 0)
}
