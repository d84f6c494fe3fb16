/** Keeps checking the certificate of a client for as long as its connection is open. */
import type { ListenerTlsPlan } from '../route/tls-plan.ts'
import type { Closable } from '../runtime/closing.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { noEntry, type Entry } from '../shared/linked-list.ts'
import { hostAuthorities } from '../tls/client-certificate.ts'
import type { SharedAuthority } from '../tls/shared-material.ts'
import { authorityFor } from '../tls/trust-domain.ts'
import { TrustWatch, type Standing } from '../tls/trust-watch.ts'
import type { TlsFacts } from '../transport/transport.ts'

/** The CA settings that a handshake verifies against. Both can change before it ends. */
export interface TrustSettings {
  readonly plan: ListenerTlsPlan | undefined
  readonly authorities: ReadonlyMap<string, SharedAuthority>
}

export function trustSettingsOf(worker: Runtime, listener: ListenerRuntime): TrustSettings {
  return { plan: listener.plan.tls, authorities: worker.tls.authorities }
}

const watches = new WeakMap<TlsFacts, TrustWatch>()

/** What the present authorities say of a watched client's certificate. */
export function standingOf(tls: TlsFacts | undefined): Standing {
  return (tls && watches.get(tls))?.standing ?? 'trusted'
}

/** @returns the entry to remove when the connection has closed */
export function watchClient(
  worker: Runtime,
  listener: ListenerRuntime,
  client: Closable,
  tls: TlsFacts | undefined,
  atHandshake?: TrustSettings,
): Entry {
  if (tls?.clientCertificate === undefined) return noEntry
  const host = hostAuthorities.has(tls) ? tls.serverName.toLowerCase() : undefined
  let settings = atHandshake ?? trustSettingsOf(worker, listener)
  const verifiedBy = authorityOf(settings, host, undefined)
  let current = verifiedBy
  const watch: TrustWatch = new TrustWatch({
    certificate: tls.clientCertificate.der,
    verifiedBy,
    authority() {
      if (settings.plan === listener.plan.tls && settings.authorities === worker.tls.authorities) return current
      settings = trustSettingsOf(worker, listener)
      return (current = authorityOf(settings, host, verifiedBy))
    },
    drain() {
      // `Recheck` counts the other causes.
      if (watch.standing === 'trusted') worker.error(listener, 'tls-certificate-refused')
      client.drain?.(0)
    },
    close: () => client.close('tls-certificate-refused'),
  })
  watches.set(tls, watch)
  return worker.timed.add(watch)
}

/** @param fallback for a listener or host that no longer asks for certificates */
function authorityOf(
  { plan, authorities }: TrustSettings,
  host: string | undefined,
  fallback: SharedAuthority | undefined,
): SharedAuthority | undefined {
  const ofHost = host === undefined ? undefined : plan?.hostAuthorities?.findLast(([one]) => one === host)?.[1]
  const name = ofHost ?? (plan?.clientCertificate === 'none' ? undefined : plan?.authority)
  if (name === undefined) return fallback
  return authorityFor(plan?.trustDomains?.find(([one]) => one === name)?.[1], authorities.get(name))
}
