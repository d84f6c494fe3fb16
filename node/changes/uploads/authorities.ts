/** Finds the CAs whose certificates are accepted now, and would be refused after their authority is replaced. */
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { caStatesOf } from '../../traffic/certificates/authority-warnings.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { clockSkewMs } from './listener-certificates.ts'

export type Authority = Extract<StoredCertificate, { kind: 'authority' }>

/** @param isRefreshed a list source supplies its lists */
export function refusedCas(known: Authority, next: Authority, field: string, isRefreshed: boolean): Hazard[] {
  const { name } = known
  const epochMs = Date.now() + clockSkewMs
  const after = Map.groupBy(caStatesOf(next, epochMs, isRefreshed), ({ id }) => id)
  const accepted = caStatesOf(known, epochMs, isRefreshed).filter(({ fault }) => fault === undefined)
  return [...new Map(accepted.map(({ id, subject }) => [id, subject]))].flatMap(([id, subject]): Hazard[] => {
    const states = after.get(id) ?? []
    if (states.some(({ fault }) => fault === undefined)) return []
    const cause = states[0]?.fault
    const message =
      cause === undefined
        ? certificatesMessages.caDropped({ name, subject })
        : certificatesMessages.caUnusable({ name, subject, cause })
    const identity = `${id} ${cause?.code ?? ''}`
    return [{ kind: 'certificate-refused', object: name, field, isHard: true, message, identity }]
  })
}
