/** Validates cipher lists, and warns about older TLS. */
import { tlsMessages } from '../../../messages/en/tls.ts'
import { coded } from '../../../messages/message.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Problem } from '../schema/document.ts'
import { allCiphers, ciphersOf, isWeakCipher, type TlsPolicy } from '../values/tls-policy.ts'

/** @param owner the JSON pointer of the listener or pool */
export function checkCiphers({ profile, ciphers }: TlsPolicy, owner: string, out: ProblemList): void {
  if (ciphers === undefined) return
  const field = `${owner}/tls/ciphers`
  if (profile === 'modern') out.add(field, tlsMessages.ciphersWithModern())
  else if (ciphers.length === 0) out.add(field, tlsMessages.noCiphers())
  for (const [index, name] of ciphers.entries())
    if (!allCiphers.includes(name)) out.add(`${field}/${index}`, tlsMessages.unknownCipher({ name }))
}

export function olderTlsWarnings(document: ExpandedDocument): Problem[] {
  const warnings: Problem[] = []
  for (const list of ['listeners', 'pools'] as const) {
    for (const [index, { tls }] of document[list].entries()) {
      if (tls === undefined) continue
      const isInsecure = tls.profile === 'insecure'
      if (!isInsecure && !ciphersOf(tls).some(isWeakCipher)) continue
      warnings.push({
        field: `/${list}/${index}/tls/${isInsecure || tls.ciphers === undefined ? 'profile' : 'ciphers'}`,
        ...coded('message', isInsecure ? tlsMessages.insecureProfile() : tlsMessages.weakCiphers()),
      })
    }
  }
  return warnings
}
