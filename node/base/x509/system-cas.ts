/**
 * Adds the operating system's CAs to those that Node.js bundles. `--use-system-ca` would load them at every start,
 * into processes that never use them.
 */
import { getCACertificates, setDefaultCACertificates } from 'node:tls'

let isLoaded = false

/** Call before creating a TLS client. Only the first call in a thread has a cost. */
export function trustSystemCas(): void {
  if (isLoaded) return
  isLoaded = true
  const trusted = new Set(getCACertificates())
  const added = getCACertificates('system').filter((pem) => !trusted.has(pem))
  if (added.length > 0) setDefaultCACertificates([...new Set([...trusted, ...added])])
}
