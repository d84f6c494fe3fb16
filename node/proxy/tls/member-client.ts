/** How a worker connects to the members of one TLS plan: the check of their identity, and the sessions to resume. */
import type { SecureContext } from 'node:tls'
import { summaryOf } from '../../x509/summary.ts'
import { identityError } from '../../x509/svid.ts'
import type { PoolTlsPlan } from '../route/tls-plan.ts'
import type { ClientTls } from '../transport/transport.ts'

/** For each plan: one for each address and port. */
const maxSessions = 20_000

export function clientOf(plan: PoolTlsPlan, context: SecureContext): ClientTls {
  const { spiffeIds } = plan
  const sessions = new Map<string, { readonly session: Buffer; readonly untilEpochMs: number }>()
  return {
    context,
    serverName: plan.serverName,
    verify: plan.verify,
    anyName: plan.anyName === true,
    checkIdentity: spiffeIds && ((certificate) => identityError(spiffeIds, certificate)),
    alpn: plan.alpn,
    session(host, port) {
      const kept = sessions.get(`${host} ${port}`)
      return kept !== undefined && Date.now() < kept.untilEpochMs ? kept.session : undefined
    },
    keep(host, port, session, certificate) {
      // Each resumption gives a new ticket, so a session would outlive the SVID, whose expiry replaces revocation.
      const untilEpochMs = spiffeIds === undefined ? Infinity : certificate && summaryOf(certificate)?.notAfterEpochMs
      if (!plan.sessionReuse || untilEpochMs === undefined) return
      if (sessions.size >= maxSessions) sessions.clear()
      sessions.set(`${host} ${port}`, { session, untilEpochMs })
    },
  }
}
