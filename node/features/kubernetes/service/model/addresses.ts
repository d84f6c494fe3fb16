/** Assigns VIP addresses from a controller's address pool. An owner keeps the address that it has in the document. */
import { kubernetesMessages } from '../../messages/en.ts'
import { kubernetesPolicyMessages } from '../../messages/policy-en.ts'
import type { Message } from '../../../../../messages/message.ts'
import type { ExpandedDocument } from '../../../../config/schema/document.ts'
import { familyOf, readAddress } from '../../../../config/values/address.ts'
import { addressesOf, isInRange, readAddressRange, type AddressRange } from '../../../../config/values/address-range.ts'
import { portKey } from './ports.ts'
import { ownAddressesOf, vipNamesOf } from '../../../../config/values/listener-address.ts'

export interface AddressClaim {
  readonly owner: string
  readonly family: 4 | 6
  /** Canonical. The claim gets this address or none. */
  readonly requested?: string | undefined
  /** Addresses in the object's status. They are preferred, so that a rebuilt cluster assigns the same ones. */
  readonly published: readonly string[]
  /** The only ranges to use. Without it, a new address is from `addressPool`, and a known one may be from any pool. */
  readonly pool?: readonly string[] | undefined
  /** Claims with the same key and different ports can share an address. */
  readonly sharing?: { readonly key: string; readonly namespace: string } | undefined
  /** As `portKey` writes them. */
  readonly ports?: readonly string[]
}

export type Assignment = { readonly address: string } | { readonly reason: Message }

export interface AddressSpace {
  readonly document: ExpandedDocument
  readonly addressPool: readonly string[]
  /** The ranges of all named pools. */
  readonly namedRanges?: readonly string[]
  /** Addresses of machines, which are never assigned. */
  readonly reserved: readonly string[]
  /** Addresses that only one owner may get, even outside the pool: address to owner. */
  readonly dedicated: ReadonlyMap<string, string>
}

/** The canonical spelling; undefined if the text is not an address. */
export function canonicalAddress(text: string): string | undefined {
  const read = readAddress(text.trim())
  return read.ok ? read.address : undefined
}

const rangesOf = (texts: readonly string[]): AddressRange[] => texts.flatMap((text) => readAddressRange(text) ?? [])

function addTo(sets: Map<string, Set<string>>, key: string, value: string): void {
  sets.set(key, (sets.get(key) ?? new Set<string>()).add(value))
}

/** Who uses which addresses and ports: in the document, and by the assignments so far. */
class Usage {
  readonly ownersByAddress = new Map<string, Set<string>>()
  readonly addressesByOwner = new Map<string, Set<string>>()
  readonly #portOwners = new Map<string, string>()

  constructor({ vips, listeners }: ExpandedDocument) {
    const addresses = new Map(vips.map(({ name, address }) => [name, address]))
    for (const { address, managedBy = '' } of vips) this.add(address, managedBy)
    for (const listener of listeners) {
      const { managedBy, port, protocol } = listener
      if (managedBy === undefined) continue
      for (const vip of vipNamesOf(listener))
        this.add(addresses.get(vip)!, managedBy, [portKey({ port, protocol: protocol === 'udp' ? 'UDP' : 'TCP' })])
    }
  }

  add(address: string, owner: string, ports: readonly string[] = []): void {
    addTo(this.ownersByAddress, address, owner)
    addTo(this.addressesByOwner, owner, address)
    for (const port of ports) this.#portOwners.set(`${address} ${port}`, owner)
  }

  /** A port of the claim that another owner uses. */
  takenPort(address: string, { owner, ports }: AddressClaim): string | undefined {
    return ports?.find((port) => (this.#portOwners.get(`${address} ${port}`) ?? owner) !== owner)
  }
}

/** @param claims oldest first */
export function assignAddresses(claims: readonly AddressClaim[], space: AddressSpace): Map<AddressClaim, Assignment> {
  const { document, dedicated, addressPool, namedRanges = [] } = space
  const allRanges = rangesOf([...addressPool, ...namedRanges])
  const usage = new Usage(document)
  const reserved = new Set([
    ...space.reserved.flatMap((text) => canonicalAddress(text) ?? []),
    ...document.listeners.flatMap(ownAddressesOf),
    ...document.pools.flatMap(({ members }) => members.map(({ address }) => address)),
  ])
  const sharingKeys = new Map(claims.map(({ owner, sharing }) => [owner, sharing?.key]))
  const obstacle = (address: string, { owner, pool, sharing }: AddressClaim): Message | undefined => {
    const dedicatedTo = dedicated.get(address)
    const ranges = pool === undefined ? allRanges : rangesOf(pool)
    if (dedicatedTo === undefined && !ranges.some((range) => isInRange(range, address)))
      return kubernetesMessages.addressOutsidePool({ address })
    const owners = usage.ownersByAddress.get(address)
    if (owners?.has(owner) === true) return undefined
    const isUsed =
      owners === undefined
        ? reserved.has(address)
        : sharing === undefined || [...owners].some((other) => sharingKeys.get(other) !== sharing.key)
    return isUsed || (dedicatedTo ?? owner) !== owner ? kubernetesMessages.addressInUse({ address }) : undefined
  }
  const fits = (address: string, claim: AddressClaim): boolean =>
    familyOf(address) === claim.family && obstacle(address, claim) === undefined
  const assignments = new Map<AddressClaim, Assignment>()
  // Charts have default keys, so another namespace joins an address only by requesting it.
  const groupOf = ({ sharing }: AddressClaim): string => `${sharing?.namespace}/${sharing?.key}`
  const addressesByGroup = new Map<string, Set<string>>()
  const assign = (claim: AddressClaim, address: string): void => {
    const port = usage.takenPort(address, claim)
    if (port !== undefined)
      return void assignments.set(claim, { reason: kubernetesPolicyMessages.portShared({ address, port }) })
    usage.add(address, claim.owner, claim.ports)
    if (claim.sharing !== undefined) addTo(addressesByGroup, groupOf(claim), address)
    assignments.set(claim, { address })
  }
  for (const claim of claims) {
    const { owner, requested, published } = claim
    if (requested !== undefined) {
      const reason = obstacle(requested, claim)
      if (reason === undefined) assign(claim, requested)
      else assignments.set(claim, { reason })
      continue
    }
    const held = usage.addressesByOwner.get(owner) ?? []
    const known = [...held, ...published.flatMap((text) => canonicalAddress(text) ?? [])].find((one) =>
      fits(one, claim),
    )
    if (known !== undefined) assign(claim, known)
  }
  const isFree = (one: string): boolean => !reserved.has(one) && !usage.ownersByAddress.has(one) && !dedicated.has(one)
  const free = new Map<string, Generator<string>>()
  const nextFree = ({ family, pool = addressPool }: AddressClaim): string | undefined => {
    const key = `${family} ${pool.join()}`
    return free.getOrInsertComputed(key, () => freeAddresses(rangesOf(pool), family, isFree)).next().value as
      | string
      | undefined
  }
  for (const claim of claims) {
    if (assignments.has(claim)) continue
    const shared = claim.sharing === undefined ? [] : [...(addressesByGroup.get(groupOf(claim)) ?? [])]
    const address =
      shared.find((one) => fits(one, claim) && usage.takenPort(one, claim) === undefined) ?? nextFree(claim)
    if (address === undefined)
      assignments.set(claim, { reason: kubernetesMessages.poolExhausted({ family: claim.family }) })
    else assign(claim, address)
  }
  return assignments
}

function* freeAddresses(
  ranges: readonly AddressRange[],
  family: 4 | 6,
  isFree: (address: string) => boolean,
): Generator<string> {
  for (const range of ranges) {
    if (range.family !== family) continue
    for (const address of addressesOf(range)) if (isFree(address)) yield address
  }
}
