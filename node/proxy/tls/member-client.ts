/** How a worker connects to the members of one TLS plan: the check of their identity, and the sessions to resume. */
import type { SecureContext } from 'node:tls'
import { inside, readDer, tags } from '../../x509/der.ts'
import { summaryOf } from '../../x509/summary.ts'
import { identityError } from '../../x509/svid.ts'
import type { PoolTlsPlan } from '../route/tls-plan.ts'
import type { ClientTls } from '../transport/transport.ts'

/** For each plan: one for each address and port. */
const maxSessions = 20_000
/** The peer's certificate in OpenSSL's encoding of a session. */
const peerTag = 0xa3

export function clientOf(plan: PoolTlsPlan, context: SecureContext): ClientTls {
  const { spiffeIds } = plan
  const sessions = new Map<string, Buffer>()
  return {
    context,
    serverName: plan.serverName,
    verify: plan.verify,
    anyName: plan.anyName === true,
    checkIdentity: spiffeIds && ((certificate) => identityError(spiffeIds, certificate)),
    alpn: plan.alpn,
    session(host, port) {
      const session = sessions.get(`${host} ${port}`)
      // Each resumption gives a new ticket, so a session would outlive the SVID, whose expiry replaces revocation.
      return spiffeIds !== undefined && session !== undefined && hasExpiredPeer(session) ? undefined : session
    },
    keep(host, port, session) {
      if (!plan.sessionReuse) return
      if (sessions.size >= maxSessions) sessions.clear()
      sessions.set(`${host} ${port}`, session)
    },
  }
}

function hasExpiredPeer(session: Buffer): boolean {
  const peer = inside(readDer(session)?.[0], tags.sequence)?.find(({ tag }) => tag === peerTag)
  return Date.now() >= ((peer && summaryOf(Buffer.from(peer.content)))?.notAfterEpochMs ?? 0)
}
