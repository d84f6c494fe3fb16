/** The identity provider's settings. They are versioned, so that concurrent changes cannot overwrite each other. */
import { auditMessages } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { sha256Hex } from '../../config/values/sha256.ts'
import { done, storedAt, verdict } from '../audit-content.ts'
import type { Applied, Command, StoredProvider } from '../types.ts'

/** Versions the provider's settings by hash (`none` if unset), as a log index would change with a restore. */
export function providerVersion(provider: StoredProvider | undefined): string {
  if (provider === undefined) return 'none'
  const settings = new TextEncoder().encode(`${provider.settings}\n`)
  const bytes = new Uint8Array(settings.length + provider.sealedSecret.length)
  bytes.set(settings)
  bytes.set(provider.sealedSecret, settings.length)
  return sha256Hex(bytes).slice(0, 32)
}

/** Sets or removes the identity provider, unless its settings have changed since the version the command expects. */
export function putProvider(
  parts: { provider: StoredProvider | undefined },
  command: Extract<Command, { kind: 'provider-put' }>,
): Applied {
  const { provider, expect, summary } = command
  if (expect !== undefined && expect !== providerVersion(parts.provider))
    return verdict('provider-changed', clusterMessages.providerChanged())
  parts.provider = provider ?? undefined
  const fallback = provider === null ? auditMessages.providerRemoved() : auditMessages.providerSet()
  return done('provider.put', summary === undefined ? fallback : storedAt({ ...command, summary }, 'summary'))
}
