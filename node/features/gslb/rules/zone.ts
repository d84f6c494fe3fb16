/** The records of a zone are well-formed, lie inside it, and do not conflict. Pure. */
import { configMessages } from '../../../../messages/en/config.ts'
import { gslbMessages } from '../messages/en.ts'
import type { ProblemList } from '../../../config/schema/complete.ts'
import { gslbLimits, type GslbRecord, type GslbZone } from '../schema.ts'
import { readAddress } from '../../../config/values/address.ts'
import { durationMs } from '../../../config/values/duration.ts'
import {
  canonicalName,
  maxNameLength,
  ownerName,
  targetName,
  zoneNamePattern,
  zoneOf,
} from '../../../config/values/zone-name.ts'

const nameExpression = new RegExp(zoneNamePattern)
/** A local part with a dot would need an escaped label in the SOA record. */
const mailExpression = /^[\w+-]{1,63}@[\w-]{1,63}(\.[\w-]{1,63})*\.?$/
/** Of a record in a response, besides its data. */
const recordOverheadBytes = 12

interface RecordSet {
  readonly field: string
  readonly ttlMs: number
  readonly values: Set<string>
  bytes: number
}

export class ZoneCheck {
  readonly #zone: GslbZone
  readonly #apex: string
  readonly #field: string
  readonly #apexes: ReadonlySet<string>
  readonly #out: ProblemList
  /** By name, then by type. */
  readonly #sets = new Map<string, Map<string, RecordSet>>()

  /** @param apexes the canonical names of all zones */
  constructor(zone: GslbZone, field: string, apexes: ReadonlySet<string>, out: ProblemList) {
    this.#zone = zone
    this.#apex = canonicalName(zone.name)
    this.#field = field
    this.#apexes = apexes
    this.#out = out
  }

  run(): void {
    const { name, records, names, hostmaster } = this.#zone
    const field = this.#field
    if (/^[@*]/.test(name)) return this.#out.add(`${field}/name`, gslbMessages.invalidZone())
    if (!this.#fits(`hostmaster.${this.#apex}`, `${field}/name`)) return
    if (hostmaster !== undefined && !mailExpression.test(hostmaster))
      this.#out.add(`${field}/hostmaster`, gslbMessages.invalidHostmaster())
    else if (hostmaster !== undefined) this.#fits(canonicalName(hostmaster), `${field}/hostmaster`)
    for (const key of ['ttl', 'negativeTtl'] as const) this.#checkTtl(this.#zone[key], `${field}/${key}`)
    for (const [index, record] of records.entries()) this.#checkRecord(record, `${field}/records/${index}`)
    for (const [index, balanced] of names.entries()) this.#checkBalanced(balanced, `${field}/names/${index}`)
    this.#checkAliasLoops()
    this.#checkNameServers()
  }

  #fits(name: string, field: string): boolean {
    if (name.length > maxNameLength) this.#out.add(field, gslbMessages.nameTooLong({ max: maxNameLength }))
    return name.length <= maxNameLength
  }

  #checkTtl(ttl: string | undefined, field: string): void {
    if (ttl !== undefined && durationMs(ttl) % 1000 !== 0) this.#out.add(field, gslbMessages.wholeSeconds())
  }

  /** The canonical name, if it belongs to this zone. */
  #owner(written: string, field: string): string | undefined {
    const name = ownerName(written, this.#apex)
    if (!this.#fits(name, field)) return undefined
    const zone = zoneOf(name, this.#apexes)
    if (zone === this.#apex) return name
    this.#out.add(
      field,
      zone === undefined
        ? gslbMessages.outsideZone({ name, zone: this.#apex })
        : gslbMessages.otherZone({ name, zone }),
    )
    return undefined
  }

  #setsOf(name: string): Map<string, RecordSet> {
    return this.#sets.getOrInsertComputed(name, () => new Map())
  }

  #checkRecord(record: GslbRecord, field: string): void {
    const { type, ttl } = record
    this.#checkTtl(ttl, `${field}/ttl`)
    const name = this.#owner(record.name, `${field}/name`)
    const value = this.#value(record, `${field}/value`)
    if (name === undefined || value === undefined) return
    if (type === 'CNAME' && name === this.#apex) return this.#out.add(`${field}/type`, gslbMessages.aliasAtApex())
    const sets = this.#setsOf(name)
    // RFC 2181 §10.1.
    const other = type === 'CNAME' ? [...sets.values()][0] : sets.get('CNAME')
    if (other !== undefined)
      return this.#out.add(`${field}/name`, gslbMessages.aliasConflict({ name, field: other.field }))
    const ttlMs = durationMs(ttl ?? this.#zone.ttl)
    const set = sets.get(type) ?? { field, ttlMs, values: new Set(), bytes: 0 }
    sets.set(type, set)
    if (set.values.has(value)) this.#out.add(`${field}/value`, gslbMessages.recordTwice())
    // RFC 2181 §5.2.
    else if (set.ttlMs !== ttlMs) this.#out.add(`${field}/ttl`, gslbMessages.ttlDiffers({ field: set.field }))
    set.values.add(value)
    const wasWithinLimit = set.bytes <= gslbLimits.recordSetBytes
    set.bytes += recordOverheadBytes + name.length + (type === 'TXT' ? new TextEncoder().encode(value).length : 16)
    if (wasWithinLimit && set.bytes > gslbLimits.recordSetBytes)
      this.#out.add(`${field}/value`, gslbMessages.recordSetTooLarge({ name, type, max: gslbLimits.recordSetBytes }))
  }

  /** The canonical value, if it is valid. */
  #value({ type, value }: GslbRecord, field: string): string | undefined {
    if (type === 'CNAME') return this.#target(value, field)
    if (type === 'TXT') {
      if (/^".*"$/s.test(value)) this.#out.add(field, gslbMessages.quotedText())
      return value
    }
    const read = readAddress(value)
    const found = JSON.stringify(value.slice(0, 60))
    if (!read.ok)
      return void this.#out.add(field, configMessages.expectedFound({ expected: read.expectedCoded, found }))
    const needed = read.family === 4 ? 'A' : 'AAAA'
    return needed === type ? read.address : void this.#out.add(field, gslbMessages.wrongFamily({ type: needed }))
  }

  #target(written: string, field: string): string | undefined {
    if (!nameExpression.test(written) || written.startsWith('*') || readAddress(written).ok)
      return void this.#out.add(field, gslbMessages.invalidTarget())
    const name = targetName(written, this.#apex)
    return this.#fits(name, field) ? name : undefined
  }

  #checkBalanced(balanced: GslbZone['names'][number], field: string): void {
    this.#checkTtl(balanced.ttl, `${field}/ttl`)
    const name = this.#owner(balanced.name, `${field}/name`)
    if (name === undefined) return
    const sets = this.#setsOf(name)
    const other = sets.get('CNAME') ?? sets.get('A') ?? sets.get('AAAA')
    if (other !== undefined) this.#out.add(`${field}/name`, gslbMessages.balancedConflict({ name, field: other.field }))
    else sets.set('A', { field, ttlMs: 0, values: new Set(), bytes: 0 })
  }

  #checkAliasLoops(): void {
    for (const [start, sets] of this.#sets) {
      const alias = sets.get('CNAME')
      if (alias === undefined) continue
      let name: string | undefined = start
      for (let step = 0; name !== undefined && step <= gslbLimits.aliasChain; step++)
        name = this.#sets.get(name)?.get('CNAME')?.values.values().next().value
      if (name !== undefined)
        this.#out.add(`${alias.field}/value`, gslbMessages.aliasLoop({ max: gslbLimits.aliasChain }))
    }
  }

  #checkNameServers(): void {
    if (this.#zone.nameServers.length === 0) this.#out.add(`${this.#field}/nameServers`, gslbMessages.emptyList())
    const seen = new Set<string>()
    for (const [index, written] of this.#zone.nameServers.entries()) {
      const field = `${this.#field}/nameServers/${index}`
      const name = this.#target(written, field)
      if (name === undefined) continue
      const sets = this.#sets.get(name)
      const hasAddress = sets?.has('A') === true || sets?.has('AAAA') === true
      if (seen.has(name)) this.#out.add(field, gslbMessages.recordTwice())
      else if (!hasAddress && zoneOf(name, this.#apexes) === this.#apex)
        this.#out.add(field, gslbMessages.glueMissing({ name }))
      seen.add(name)
    }
  }
}
