/** Finds the hosts whose clients would get a TLS error after certificates are replaced. */
import { reviewMessages } from '../../../messages/en/review.ts'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { Listener } from '../../config/schema/document.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { describe } from '../../traffic/certificates/describe.ts'
import { isFromPublicCa } from '../../traffic/certificates/facts.ts'
import { servedHosts, validSelectionOf } from '../../traffic/certificates/hosts.ts'
import { hostsOf, keyPairsOf, type KeyPairs } from '../../traffic/certificates/selection.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

type Find = (name: string) => StoredCertificate | undefined

/** A certificate that was just issued is no harm if the CA's clock is this far ahead. Longer would be an outage. */
export const clockSkewMs = 10_000

export interface HarmedHost {
  readonly listener: string
  readonly host: string
  /** The JSON pointer of what serves the host. */
  readonly field: string
  /** Why clients reject its new certificate. Undefined: it has no valid one. */
  readonly flaw: Message | undefined
}

/** An unchanged entry is the same object in both stores. */
export function* harmedHosts(
  listeners: readonly Listener[],
  { before, after }: { readonly before: Find; readonly after: Find },
): Steps<HarmedHost[]> {
  const harmed: HarmedHost[] = []
  for (const [at, listener] of listeners.entries()) {
    const { tls } = listener
    const changed = tls?.certificates.filter((name) => before(name) !== after(name)) ?? []
    if (tls === undefined || changed.length === 0) continue
    const old = yield* validSelectionOf(tls, keyPairsOf(before))
    const next = yield* validSelectionOf(tls, withSkew(keyPairsOf(after)))
    const names = changed.flatMap((name) => [...(hostsOf(before(name)) ?? []), ...(hostsOf(after(name)) ?? [])])
    for (const [host, field] of yield* servedHosts(listener, names)) {
      yield
      const [was, now] = [old(host), next(host)]
      if (was === undefined) continue
      const flaw = now === undefined ? undefined : lostTrust(before(was)!, after(now)!)
      if (now !== undefined && flaw === undefined) continue
      if (harmed.push({ listener: listener.name, host, field: `/listeners/${at}${field}`, flaw }) === maxHazards)
        return harmed
    }
  }
  return harmed
}

export function hostHazard({ listener, host, field, flaw }: HarmedHost): Hazard {
  const message =
    flaw === undefined
      ? reviewMessages.certificateLost({ listener, host })
      : certificatesMessages.hostUntrusted({ listener, host, flaw })
  return { kind: 'host-without-certificate', object: `${listener}/${host}`, field, isHard: true, message }
}

const withSkew = (store: Required<KeyPairs>): Required<KeyPairs> => ({
  ...store,
  validityOf(name) {
    const { notBeforeEpochMs, notAfterEpochMs } = store.validityOf(name)
    return { notBeforeEpochMs: notBeforeEpochMs - clockSkewMs, notAfterEpochMs }
  },
})

/** Why clients that trust `known` reject `next`. A move between private CAs is not judged: clients may have both. */
function lostTrust(known: StoredCertificate, next: StoredCertificate): Message | undefined {
  if (known === next) return undefined
  const [was, now] = [traitsOf(known), traitsOf(next)]
  if (was.hasNames && !now.hasNames) return certificatesMessages.flawNoNames()
  if (!was.isSelfSigned && now.isSelfSigned) return certificatesMessages.flawSelfSigned()
  if (was.isPublic && !now.isPublic) return certificatesMessages.flawPrivateCa()
  // A public root never issues server certificates itself.
  return was.hasChain && now.isPublic && !now.hasChain ? certificatesMessages.flawNoChain() : undefined
}

function traitsOf(stored: StoredCertificate): Record<'hasNames' | 'isSelfSigned' | 'isPublic' | 'hasChain', boolean> {
  const [leaf, issuer] = describe(stored).certificates
  return {
    hasNames: leaf!.names.length > 0,
    isSelfSigned: issuer === undefined && leaf!.issuer === leaf!.subject,
    isPublic: stored.kind === 'key-pair' && isFromPublicCa(stored.chain),
    hasChain: issuer !== undefined,
  }
}
