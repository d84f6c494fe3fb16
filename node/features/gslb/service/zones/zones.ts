/** Decides the response to a question (RFC 1034 §4.3.2). The DNS server and the API both use it. Pure. */
import type { Answer } from 'dns-packet'
import { gslbMessages } from '../../messages/en.ts'
import type { Message } from '../../../../../messages/message.ts'
import { gslbLimits, type GslbZone } from '../../schema.ts'
import { parentName, zoneOf } from '../../../../config/values/zone-name.ts'
import { Locator } from '../../../../traffic/proxy/geo/locator.ts'
import type { Authority, Choice, DnsClient, Resolution } from '../server/types.ts'
import type { RoundTripTimes, TxtRecord } from '../sites/types.ts'
import { compileZones, textRecord, type Balanced, type Target, type Zone, type ZoneNode } from './compile.ts'
import { select, yieldsToOtherFamily, type PolicyInputs, type Selection, type TargetStatus } from './policy.ts'

/** Everything that responses depend on. It can be posted to a thread. */
export interface ZoneState {
  readonly zones: readonly GslbZone[]
  /** By `targetKey`. A missing target is down. */
  readonly targets: ReadonlyMap<string, TargetStatus>
  readonly roundTrips: RoundTripTimes
  /** Pending ACME challenges. */
  readonly challenges: readonly TxtRecord[]
  readonly countryDatabase: SharedArrayBuffer | undefined
  /** By `targetKey`: one shared number that counts the responses with the target. */
  readonly counters: ReadonlyMap<string, Float64Array>
}

export interface Decision extends Resolution {
  readonly reason: Message
  /** If the name, or the end of its CNAME chain, is balanced. */
  readonly balancing?: { readonly balanced: Balanced; readonly selection: Selection }
}

const challengeTtl = 1
/** The longest TTL of a target that is only assumed to be up. */
const checkingTtl = 1
const emptyNode: ZoneNode = { records: new Map(), balanced: new Map() }
const noLocation = new Locator({ state: undefined })
const locators = new WeakMap<SharedArrayBuffer, Locator>()

function locatorOf(country: SharedArrayBuffer | undefined): Locator {
  if (country === undefined) return noLocation
  return locators.getOrInsertComputed(country, () => new Locator({ state: { country, asn: undefined } }))
}

export class Zones implements Authority {
  readonly names: readonly string[]
  readonly #zones: ReadonlyMap<string, Zone>
  readonly #inputs: PolicyInputs
  readonly #counters: ZoneState['counters'] | undefined
  /** Values by name; none for the ancestors of a challenge. */
  readonly #challenges = new Map<string, Set<string>>()

  constructor(state: Partial<ZoneState>) {
    const { zones = [], targets, roundTrips = new Map(), challenges = [] } = state
    this.#zones = compileZones(zones)
    this.#counters = state.counters
    const locator = locatorOf(state.countryDatabase)
    this.#inputs = {
      statusOf: ({ key }) => targets?.get(key) ?? 'down',
      locate: (address) => locator.locate(address),
      roundTrips,
    }
    for (const { name, value } of challenges) {
      if (zoneOf(name, this.#zones) === undefined) continue
      for (let at = name; at !== '' && !this.#challenges.has(at); at = parentName(at))
        this.#challenges.set(at, new Set())
      this.#challenges.get(name)!.add(value)
    }
    this.names = [...[...this.#zones.values()].flatMap(({ nodes }) => [...nodes.keys()]), ...this.#challenges.keys()]
  }

  /** @param question lower case, without the final dot */
  resolve(question: string, type: string, { address }: Pick<DnsClient, 'address'>): Decision {
    const zone = this.#zoneOf(question)
    if (zone === undefined) return { rcode: 'REFUSED', choices: [], scope: 0, reason: gslbMessages.noZone() }
    const aliases: Answer[] = []
    for (let name = question; ;) {
      const node = this.#nodeOf(zone, name)
      if (node === undefined) return negative(zone, 'NXDOMAIN', aliases)
      const alias = node.records.get('CNAME')?.[0]
      if (alias?.type !== 'CNAME') return this.#fromNode(zone, node, { name, type, address }, aliases)
      aliases.push({ ...alias, name })
      name = alias.data
      // Validation finds loops, except those through a wildcard.
      const loops = aliases.length > gslbLimits.aliasChain || aliases.some((seen) => seen.name === name)
      if (type === 'CNAME' || type === 'ANY' || loops || this.#zoneOf(name) !== zone) return positive(aliases)
    }
  }

  #zoneOf(name: string): Zone | undefined {
    return this.#zones.get(zoneOf(name, this.#zones) ?? '')
  }

  /**
   * The name itself, or the wildcard of its closest encloser (RFC 4592 §3.3.1). A challenge does not hide a wildcard
   * from its ancestors: their clients would fail during every renewal.
   */
  #nodeOf({ nodes }: Zone, name: string): ZoneNode | undefined {
    if (nodes.has(name)) return nodes.get(name)
    const challenge = this.#challenges.get(name)
    if (challenge !== undefined && challenge.size > 0) return emptyNode
    let encloser = parentName(name)
    while (!nodes.has(encloser)) encloser = parentName(encloser)
    return nodes.get(`*.${encloser}`) ?? (challenge && emptyNode)
  }

  #fromNode(
    zone: Zone,
    node: ZoneNode,
    { name, type: asked, address }: { readonly name: string; readonly type: string; readonly address: string },
    aliases: readonly Answer[],
  ): Decision {
    // One record set is enough for ANY (RFC 8482 §4.1).
    const type =
      asked === 'ANY'
        ? ([...node.records.keys(), ...node.balanced.keys()].find((one) => !this.#betterFamily(node, one)) ?? 'TXT')
        : asked
    const balanced = node.balanced.get(type)
    if (balanced !== undefined) {
      const ttlOf = (target: Target): number =>
        Math.min(balanced.ttlSeconds, this.#inputs.statusOf(target) === 'checking' ? checkingTtl : Infinity)
      const better = this.#betterFamily(node, type)
      if (better !== undefined) {
        // Resolvers must ask again as soon as they would for an address.
        const soa = { ...zone.negative, ttl: Math.min(zone.negative.ttl, ...better.targets.map(ttlOf)) }
        const reason = gslbMessages.otherFamily({ family: type === 'A' ? 'IPv6' : 'IPv4' })
        const balancing = { balanced, selection: { targets: [], scope: 0, reason } }
        return { ...negative(zone, 'NOERROR', aliases), authorities: [soa], reason, balancing }
      }
      const selection = select(balanced, address, this.#inputs)
      const recordOf = (target: Target): Answer => addressRecord(name, type, ttlOf(target), target)
      const groups = selection.isAll === true ? [selection.targets] : selection.targets.map((target) => [target])
      const choices = groups.map((group) => this.#choice([...aliases, ...group.map(recordOf)], group))
      const { scope, matchedBits, reason } = selection
      return { rcode: 'NOERROR', choices, scope, matchedBits, reason, balancing: { balanced, selection } }
    }
    const challenges = type === 'TXT' ? [...(this.#challenges.get(name) ?? [])] : []
    const records = [
      ...(node.records.get(type) ?? []).map((record) => ({
        ...record,
        name,
        ...(challenges.length > 0 && { ttl: challengeTtl }),
      })),
      ...challenges.map((value) => textRecord(name, value, challengeTtl)),
    ]
    if (records.length === 0) return negative(zone, 'NOERROR', aliases)
    return { ...positive([...aliases, ...records]), additionals: records.flatMap((record) => this.#glueOf(record)) }
  }

  /** The targets of the other address family, if the name has no records of `type` because of them. */
  #betterFamily({ balanced }: ZoneNode, type: string): Balanced | undefined {
    const [own, other] = [balanced.get(type), balanced.get(type === 'A' ? 'AAAA' : 'A')]
    return own && other && yieldsToOtherFamily(type, own, other, this.#inputs) ? other : undefined
  }

  #choice(answers: readonly Answer[], targets: readonly Target[]): Choice {
    const counters = targets.flatMap(({ key }) => this.#counters?.get(key) ?? [])
    const onUse = (): void => {
      for (let index = 0; index < counters.length; index++) counters[index]![0]!++
    }
    return { answers, weight: Math.max(1, targets[0]!.weight), onUse }
  }

  #glueOf(record: Answer): Answer[] {
    const records = record.type === 'NS' ? this.#zoneOf(record.data)?.nodes.get(record.data)?.records : undefined
    return [...(records?.get('A') ?? []), ...(records?.get('AAAA') ?? [])]
  }
}

function addressRecord(name: string, type: string, ttl: number, { address }: Target): Answer {
  return { name, type: type === 'A' ? 'A' : 'AAAA', ttl, data: address }
}

function positive(answers: readonly Answer[]): Decision {
  return { rcode: 'NOERROR', choices: [{ answers }], scope: 0, reason: gslbMessages.staticRecord() }
}

/** The code is that of the last name in a CNAME chain (RFC 6604 §3). */
function negative(zone: Zone, rcode: 'NOERROR' | 'NXDOMAIN', answers: readonly Answer[]): Decision {
  const reason = rcode === 'NXDOMAIN' ? gslbMessages.noName() : gslbMessages.noData()
  return { rcode, choices: answers.length === 0 ? [] : [{ answers }], authorities: [zone.negative], scope: 0, reason }
}
