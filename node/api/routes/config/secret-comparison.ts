/**
 * Recognizes the unchanged secrets of an operator's document, so that a pipeline which sends them in clear sees no drift.
 * “Unchanged” confirms a guess, so wrong values are audited and limited, like those of a sign-in. Beyond the limit, a
 * value is left in clear, and a plan shows it as changed even if it is right (`sealSecrets`).
 */
import type { FastifyRequest } from 'fastify'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { coded } from '../../../../messages/message.ts'
import { namedPath, textFinder } from '../../../config/schema/annotated-texts.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { withSecrets } from '../../../config/schema/secrets.ts'
import { isSealed, openPassword } from '../../../traffic/certificates/passwords.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import { actorOf, identityOfRequest } from '../../auth/guard.ts'
import type { NodeContext } from '../../core/context.ts'

/** For each stored secret and user, on each node. A plan and its deployment send the same value, which counts once. */
const maxWrongValues = 10
const windowMs = 3_600_000
const maxAuditedPaths = 10

/** For each node, and by user and stored secret: the digests of the recent wrong values, and when each was first sent. */
const wrongValues = new WeakMap<NodeContext, Map<string, Map<string, number>>>()

/**
 * Replaces each clear secret that equals the stored one in the same place with its sealed text. Administrators need no
 * limit, so `sealSecrets` does that for them. Nobody gets a comparison with a secret that their role cannot change.
 */
export function withUnchangedSecrets(
  request: FastifyRequest,
  context: NodeContext,
  written: ConfigurationDocument,
): ConfigurationDocument {
  const { name, role } = identityOfRequest(request)
  if (role !== 'operator' || withSecrets(written, (secret) => (isSealed(secret) ? secret : '')) === written)
    return written
  const sealer = sealerOf(context.directory)
  if (sealer === undefined) return written
  const stored = sealedByPath(context.state().document)
  const nowMs = performance.now()
  const recent = recentWrongValues(context, nowMs)
  const mismatched = new Set<string>()
  const result = withSecrets(written, (secret, purpose, _part, field) => {
    const path = namedPath(written, field)
    const candidates = isSealed(secret) ? undefined : stored.get(path)
    if (candidates === undefined) return secret
    // A user gains no guesses by making more tokens, or by renaming the secret's object.
    const keys = candidates.map((sealed) => `${name} ${sealed}`)
    if (keys.some((key) => (recent.get(key)?.size ?? 0) >= maxWrongValues)) return secret
    const same = candidates.find((sealed) => openPassword(sealed, sealer, purpose) === secret)
    if (same !== undefined) return same
    const digest = sealer.digest(secret)
    for (const values of keys.map((key) => recent.getOrInsertComputed(key, () => new Map()))) {
      if (values.has(digest)) continue
      values.set(digest, nowMs)
      mismatched.add(path)
    }
    return secret
  })
  if (mismatched.size > 0) audit(request, context, [...mismatched])
  return result
}

const administratorSecrets = textFinder(
  ({ secret, administratorOnly }) => secret !== undefined && administratorOnly !== undefined,
)

/** The secrets that operators may change. Entries of a list can have the same name, such as two conditions on one header. */
function sealedByPath(document: ConfigurationDocument): Map<string, string[]> {
  const byPath = new Map<string, string[]>()
  const skipped = new Set(administratorSecrets(document).map(({ field }) => field))
  withSecrets(document, (sealed, _purpose, _part, field) => {
    if (!skipped.has(field)) byPath.getOrInsert(namedPath(document, field), []).push(sealed)
    return sealed
  })
  return byPath
}

function recentWrongValues(context: NodeContext, nowMs: number): Map<string, Map<string, number>> {
  const recent = wrongValues.getOrInsertComputed(context, () => new Map())
  for (const [key, values] of recent) {
    for (const [digest, atMs] of values) if (nowMs - atMs > windowMs) values.delete(digest)
    if (values.size === 0) recent.delete(key)
  }
  return recent
}

/** A plan works without a quorum, so the entry is not awaited, and the node's log has the event too. */
function audit(request: FastifyRequest, context: NodeContext, all: readonly string[]): void {
  const names = all.slice(0, maxAuditedPaths)
  const count = all.length - names.length
  const detail = auditMessages.otherSecrets({ paths: count > 0 ? auditMessages.andMore({ names, count }) : names })
  const actor = actorOf(request, context)
  context.log?.('warn', `${actor.name} ${detail.text}`)
  void context.submit({ kind: 'audit', actor, action: 'secret.mismatch', ...coded('detail', detail) })
}
