/** Sealed values of other clusters: those of a cluster that was restored here are sealed again, and the rest refused. */
import { rulesMessages } from '../../messages/en/rules.ts'
import { fieldProblem } from '../config/problem-text.ts'
import type { ConfigurationDocument, Problem } from '../config/schema/document.ts'
import { withOwnSeals } from '../traffic/certificates/former-keys.ts'
import { openPassword } from '../traffic/certificates/passwords.ts'
import { type Sealer, sealerOf } from '../traffic/certificates/seal.ts'
import { sealedValuesOf } from '../traffic/certificates/unreadable-secrets.ts'
import type { ClusterContext } from './context.ts'

const maxProblems = 100

export function resealed(document: ConfigurationDocument, context: ClusterContext): ConfigurationDocument {
  const keys = context.state().records('former-keys')
  const sealer = keys.entries.size === 0 ? undefined : sealerOf(context.directory)
  return sealer === undefined ? document : withOwnSeals(document, context.state().document, keys, sealer)
}

/** A value that the active document has as often is not new, even if its object was renamed. */
export function newUnreadableSecrets(document: ConfigurationDocument, context: ClusterContext): Problem[] {
  const stored = Map.groupBy(sealedValuesOf(context.state().document), ({ key }) => key)
  const problems: Problem[] = []
  let sealer: Sealer | undefined
  for (const [key, uses] of Map.groupBy(sealedValuesOf(document), (value) => value.key)) {
    if (uses.length <= (stored.get(key)?.length ?? 0)) continue
    sealer ??= sealerOf(context.directory)
    if (openPassword(uses[0]!.text, sealer, uses[0]!.purpose) !== undefined) continue
    for (const { field } of uses)
      if (problems.push(fieldProblem(field, rulesMessages.unreadableSecret())) === maxProblems) return problems
  }
  return problems
}
