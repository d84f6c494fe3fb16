/** Collects the address claims of all objects. */
import { causeOf } from '../../../../../messages/message.ts'
import { readAddressRange } from '../../../../config/values/address-range.ts'
import { familyOf } from '../../../../config/values/address.ts'
import { gatewayClaims } from '../gateway/gateways.ts'
import { assignAddresses, canonicalAddress, type AddressClaim } from '../model/addresses.ts'
import type { Allocation, Candidate } from '../model/candidate.ts'
import { ownerOf } from '../model/names.ts'
import { publishedAddresses, type Service } from '../model/objects.ts'
import type { PlanInput } from '../model/plan.ts'
import { claimsOf } from '../services/service.ts'

/** Assigns addresses to the Services, the Gateways and the VIP of the Ingresses, and looks the result up by owner. */
export function allocate(input: PlanInput, candidates: readonly Candidate[]): (owner: string) => Allocation {
  const { active, connection, settings, nodes, ownAddresses } = input
  const { addressPool, ingressAddress } = settings
  const families = new Set(addressPool.flatMap((text) => readAddressRange(text)?.family ?? []))
  const shared = ownerOf(connection, 'Ingress')
  const requested = canonicalAddress(ingressAddress ?? '')
  const claims: AddressClaim[] = []
  const ingresses = candidates.filter(({ kind }) => kind === 'Ingress')
  for (const candidate of candidates) {
    try {
      if (candidate.kind === 'Service') claims.push(...claimsOf(candidate.object as Service, candidate.owner, settings))
      else if (candidate === ingresses[0]) {
        const family = requested === undefined ? ([...families][0] ?? 4) : familyOf(requested)
        const published = ingresses.flatMap(({ object }) => publishedAddresses(object))
        claims.push({ owner: shared, family, requested, published })
      }
    } catch (error) {
      candidate.reasons.push(causeOf(error))
    }
  }
  claims.push(...gatewayClaims(input, families))
  const assignments = assignAddresses(claims, {
    document: active.expanded,
    addressPool,
    namedRanges: (settings.namedPools ?? []).flatMap(({ addresses }) => addresses),
    reserved: [...ownAddresses, ...nodes.flatMap(({ status }) => status?.addresses ?? []).map((one) => one.address)],
    dedicated: new Map(requested === undefined ? [] : [[requested, shared]]),
  })
  const byOwner = Map.groupBy(assignments, ([{ owner }]) => owner)
  return (owner) => {
    const own = (byOwner.get(owner) ?? []).map(([, assignment]) => assignment)
    return {
      addresses: own.flatMap((one) => ('address' in one ? one.address : [])),
      reasons: own.flatMap((one) => ('reason' in one ? one.reason : [])),
    }
  }
}
