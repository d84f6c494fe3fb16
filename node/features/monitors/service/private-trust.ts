/** Lets a monitor without `authority` verify a listener whose certificate is from a private CA. */
import { getCACertificates } from 'node:tls'
import { inSlices } from '../../../base/slices/slices.ts'
import { mapSteps } from '../../../base/slices/steps.ts'
import { wildcardOf } from '../../../config/values/host-patterns.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import { describe } from '../../../traffic/certificates/describe.ts'
import { certificatesOf, isFromPublicCa } from '../../../traffic/certificates/facts.ts'
import type { Monitor } from '../schema.ts'
import { hostOf, portOf } from '../values.ts'
import { trustSystemCas } from '../../../base/x509/system-cas.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'
import { monitoredAddress } from '../../../config/schema/monitored-vip.ts'

/** The trust anchors for `url`, which need not be roots. Undefined: the monitor's settings decide alone. */
export async function privateAnchors(
  url: URL,
  monitor: Monitor,
  state: Pick<ClusterState, 'active' | 'certificate'>,
): Promise<string[] | undefined> {
  const document = state.active.expanded
  const { listeners } = document
  const own = listeners.find(({ name }) => name === monitor.listener)
  if (own === undefined || monitor.authority !== undefined || url.protocol !== 'https:') return undefined
  const hosts = new Set([hostOf(url), wildcardOf(hostOf(url))])
  // A redirect may lead to another port of the same address.
  const address = monitoredAddress(document, own, new URL(monitor.url))
  const names = listeners
    .filter(({ port, portEnd = port }) => portOf(url) >= port && portOf(url) <= portEnd)
    .filter((listener) => addressesOf(listener, document).includes(address))
    .flatMap(({ tls }) => tls?.certificates ?? [])
  const chainsOf = (name: string): string[] => {
    const stored = state.certificate(name)
    if (stored?.kind !== 'key-pair') return []
    return describe(stored).certificates[0]?.names.some((one) => hosts.has(one.toLowerCase())) ? [stored.chain] : []
  }
  const chains = (await inSlices(mapSteps(names, chainsOf))).flat()
  const anchors = chains.flatMap((chain) => anchorOf(chain) ?? [])
  if (anchors.length === 0) return undefined
  if (anchors.length === chains.length) return anchors
  trustSystemCas()
  return [...anchors, ...getCACertificates()]
}

/** A self-signed certificate has none, and neither has a public one, so that a missing intermediate is still reported. */
function anchorOf(chain: string): string | undefined {
  const certificates = certificatesOf(chain)
  const { issuer, subject } = certificates[0]!
  return issuer === subject || isFromPublicCa(chain) ? undefined : certificates.at(-1)!.toString()
}
