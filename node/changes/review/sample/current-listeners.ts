/** Assigns recorded requests to the listeners that would accept them now. Pure. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { isWildcard } from '../../../config/values/address.ts'
import { addressesOf, wildcardOf } from '../../../config/values/listener-address.ts'
import type { Endpoint, RecordedRequest } from '../../../traffic/proxy/telemetry/replay-tap.ts'

/**
 * A renamed listener keeps its requests. Those to an address and port that were closed since are left out, because
 * their clients are not served now: the change that opens that port again takes nothing from them.
 */
export function byCurrentListeners(
  requests: readonly RecordedRequest[],
  { listeners, vips }: EffectiveDocument,
): RecordedRequest[] {
  const successorOf = (name: string, { address, port }: Endpoint): string | undefined => {
    const onPort = listeners.filter(
      (one) => one.protocol !== 'udp' && one.port <= port && port <= (one.portEnd ?? one.port),
    )
    const successor =
      onPort.find((one) => addressesOf(one, { vips }).includes(address)) ??
      onPort.find((one) => wildcardOf(one) !== undefined || (isWildcard(address) && one.name === name))
    return successor?.name
  }
  const names = new Map<string, string | undefined>()
  return requests.flatMap((request) => {
    const { listener, endpoint } = request
    if (endpoint === undefined) return request
    const key = `${listener} ${endpoint.address} ${endpoint.port}`
    const name = names.getOrInsertComputed(key, () => successorOf(listener, endpoint))
    return name === undefined ? [] : name === listener ? request : { ...request, listener: name }
  })
}
