/** New listeners that clients would not reach: no node has the address, or something else has the port. */
import { about, clauses } from '../../../messages/en/common.ts'
import { hostMessages } from '../../../messages/en/host.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument, Listener } from '../../config/schema/document.ts'
import { isDisabled } from '../../config/schema/effective.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { placesOf, type Place } from '../../services/listener-checks/places.ts'
import type { ListenerChecks } from '../../services/listener-checks/service.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { coversAddress, placeFieldsOf, placeNamesOf, wildcardOf } from '../../config/values/listener-address.ts'

/** These must leave room for the other effects of a change. */
const maxListed = 20

const keyOf = ({ transport, address, port, portEnd, isVip }: Place): string =>
  [transport, address, port, portEnd, isVip].join()

const fieldOf = (address: string, listener: Listener): string =>
  placeFieldsOf(listener)[placeNamesOf(listener).indexOf(address)] ?? 'address'

export async function unreachableListeners(
  before: ExpandedDocument,
  after: ExpandedDocument,
  checks: Pick<ListenerChecks, 'survey'>,
): Promise<Hazard[]> {
  const known = new Set(placesOf(before).map(keyOf))
  const added = placesOf(after).filter((place) => !known.has(keyOf(place)))
  if (added.length === 0) return []
  const { byNode, isComplete } = await checks.survey(added)
  const nodes = [...byNode].sort(([a], [b]) => a.localeCompare(b))
  const hazards: Hazard[] = []
  for (const [name, places] of Map.groupBy(added, ({ listener }) => listener)) {
    const { field } = places[0]!
    const listener = after.listeners.find((one) => one.name === name)!
    for (const address of new Set(places.map((place) => place.address))) {
      if (!isComplete || !nodes.every(([, { absent }]) => absent.includes(address))) continue
      const message = hostMessages.wouldLackAddress({ name, address })
      const at = field.replace(/port$/, fieldOf(address, listener))
      hazards.push({ kind: 'address-missing', object: name, field: at, isHard: false, message })
    }
    const rivals = nodes.flatMap(([id, { shared }]) =>
      shared.flatMap((port) => (port.listener === name ? { ...port, id } : [])),
    )
    if (rivals.length === 0) continue
    const message = hostMessages.wouldSharePort({ name, detail: clauses(rivals.map((it) => about(it.id, it.detail))) })
    // A VIP is applied while the program that it replaces still runs.
    const isHard = places.some(({ isVip }) => !isVip) && rivals.some(({ winner }) => winner === 'both')
    hazards.push({ kind: 'port-shared', object: name, field, isHard, message, identity: keyOf(places[0]!) })
  }
  return hazards.sort((a, b) => Number(b.isHard) - Number(a.isHard)).slice(0, maxListed)
}

/** The VIPs of its IP version on which other listeners have all ports of a wildcard listener. */
function hiddenOn(document: ExpandedDocument, wildcard: Listener) {
  const index = vipListeners(document)
  const vips = document.vips.filter(({ address }) => coversAddress(wildcardOf(wildcard)!, address))
  const hidden = vips.flatMap(({ name: vip, address }) => {
    if (index.portOn(vip, wildcard) !== undefined) return []
    const other = index
      .boundTo(vip)
      .find(
        ({ port, portEnd = port, protocol }) => protocol !== 'udp' && port <= wildcard.port && wildcard.port <= portEnd,
      )
    return other === undefined ? [] : { address, other: other.name }
  })
  return { first: hidden[0], isEverywhere: hidden.length > 0 && hidden.length === vips.length }
}

/** Taking one of several VIPs from an existing wildcard listener is the usual way to make an exception. */
export function* hiddenWildcards(before: ExpandedDocument, after: ExpandedDocument): Steps<Hazard[]> {
  const isOpenWildcard = (one: Listener): boolean =>
    wildcardOf(one) !== undefined && one.protocol !== 'udp' && !isDisabled(one)
  const formers = new Map(before.listeners.filter(isOpenWildcard).map((one) => [`${wildcardOf(one)} ${one.port}`, one]))
  const hazards: Hazard[] = []
  for (const [index, listener] of after.listeners.entries()) {
    if (!isOpenWildcard(listener)) continue
    yield
    const { first, isEverywhere } = hiddenOn(after, listener)
    const former = formers.get(`${wildcardOf(listener)} ${listener.port}`)
    if (first === undefined || (former && (!isEverywhere || hiddenOn(before, former).isEverywhere))) continue
    const { name, port } = listener
    const message = hostMessages.wildcardHidden({ name, port: String(port), ...first })
    const field = `/listeners/${index}/${fieldOf(wildcardOf(listener)!, listener)}`
    hazards.push({ kind: 'risky-setting', object: name, field, isHard: false, message })
  }
  return hazards.slice(0, maxListed)
}
