/** Judges the replacement of a key pair that is not selected by host: a client certificate, an SVID, the console's. */
import { X509Certificate } from 'node:crypto'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { tlsMessages } from '../../../messages/en/tls.ts'
import { readSvid } from '../../base/x509/svid.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { certificateCovers } from '../../config/values/host-patterns.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { lacksClientAuth } from '../../traffic/certificates/client-usage.ts'
import { describe } from '../../traffic/certificates/describe.ts'
import { hostsOf } from '../../traffic/certificates/selection.ts'
import { isValidAt } from '../../traffic/proxy/tls/certificate-choice.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { clockSkewMs } from './listener-certificates.ts'

type KeyPair = Extract<StoredCertificate, { kind: 'key-pair' }>

/** @param fields those that name the key pair */
export function unfitKeyPair(
  known: KeyPair,
  next: KeyPair,
  fields: readonly string[],
  { pools }: EffectiveDocument,
): Hazard[] {
  const { name } = known
  const field = fields.find((one) => !one.startsWith('/listeners/') || hostsOf(known)!.size === 0)
  if (field === undefined || !isValidAt(describe(known), Date.now())) return []
  const at = { object: name, field, isHard: true }
  if (!isValidAt(describe(next), Date.now() + clockSkewMs) && !isValidAt(describe(next), Date.now()))
    return [{ kind: 'certificate-refused', ...at, message: certificatesMessages.replacementInvalid({ name }) }]
  const [was, now] = [identitiesOf(known), identitiesOf(next)]
  if (![...was].some((one) => certificateCovers(now, one)) && ![...now].some((one) => certificateCovers(was, one))) {
    const message = certificatesMessages.otherIdentity({ name, before: [...was][0]!, after: [...now][0]! })
    return [{ kind: 'certificate-refused', ...at, message }]
  }
  const use = fields.find((one) => /^\/pools\/\d+\/tls\/certificate$/.test(one))
  if (use === undefined || lacksClientAuth(known.chain) || !lacksClientAuth(next.chain)) return []
  const pool = pools[Number(use.split('/')[2])]!.name
  return [{ kind: 'pool-down', ...at, object: pool, field: use, message: tlsMessages.noClientAuth({ name, pool }) }]
}

/** The names by which a peer can recognize the certificate; at least one. */
function identitiesOf(stored: KeyPair): ReadonlySet<string> {
  const { raw, subject = '' } = new X509Certificate(stored.chain)
  const { id } = readSvid(raw)
  if (id !== undefined) return new Set([id])
  const commonName = /^CN=(.*)/m.exec(subject)?.[1]?.toLowerCase()
  const names = new Set([...hostsOf(stored)!, ...(commonName === undefined ? [] : [commonName])])
  return names.size > 0 ? names : new Set([describe(stored).certificates[0]!.subject])
}
