/** Reports the pools that a change gives a client certificate which their members will reject. For a new pool, it is a warning. */
import { tlsMessages } from '../../../messages/en/tls.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import { lacksClientAuth } from '../../traffic/certificates/client-usage.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

export function* unfitClientCertificates(
  before: ExpandedDocument,
  after: ExpandedDocument,
  store: Pick<ClusterState, 'certificate'>,
): Steps<Hazard[]> {
  const presented = new Map(before.pools.map(({ name, tls }) => [name, tls?.certificate]))
  const hazards: Hazard[] = []
  for (const [at, { name: pool, tls }] of after.pools.entries()) {
    const name = tls?.certificate
    if (name === undefined || presented.get(pool) === name) continue
    yield
    const stored = store.certificate(name)
    if (stored?.kind !== 'key-pair' || !lacksClientAuth(stored.chain)) continue
    const message = tlsMessages.noClientAuth({ name, pool })
    const field = `/pools/${at}/tls/certificate`
    hazards.push({ kind: 'pool-down', object: pool, field, isHard: presented.has(pool), message })
    if (hazards.length === maxHazards) break
  }
  return hazards
}
