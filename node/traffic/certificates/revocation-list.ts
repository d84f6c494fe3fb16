/** Checks the revocation lists that are given with an authority. */
import type { X509Certificate } from 'node:crypto'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import type { Message } from '../../../messages/message.ts'
import { identityOf, isAheadOf, isListOf, readRevocationList, withoutFullList } from '../../base/x509/crl.ts'
import { isSignedWith, isSupported } from '../../base/x509/signature.ts'
import { blocksOf } from './forms.ts'

/** The lists of a PEM text, each with the standard label. Some tools write `CRL` for `X509 CRL`. */
export function revocationBlocks(text: string): string[] {
  return blocksOf(text)
    .filter(({ label }) => label === 'X509 CRL' || label === 'CRL')
    .map(({ label, text: pem }) => (label === 'CRL' ? pem.replaceAll(' CRL-----', ' X509 CRL-----') : pem))
}

/** What is wrong with each of the PEM blocks that cannot be used or that none of the authorities has signed. */
export function revocationFaults(blocks: readonly string[], authorities: readonly X509Certificate[]): Message[] {
  const signers = authorities.map((authority) => ({ identity: identityOf(authority), key: authority.publicKey }))
  const lists = blocks.map(readRevocationList)
  const readable = lists.filter((list) => list !== undefined)
  const alone = withoutFullList(readable)
  return lists.flatMap((list, at) => {
    const position = at + 1
    if (list === undefined) return [certificatesMessages.unreadableList({ position })]
    if (!isSupported(list.algorithm)) return [certificatesMessages.listAlgorithm({ position })]
    // The authority that the list names goes first: there may be 200 of them, each with its list.
    const named = signers.filter(({ identity }) => isListOf(list, identity))
    if (![...named, ...signers].some(({ key }) => isSignedWith(list, key)))
      return [certificatesMessages.listSigner({ position })]
    if (!list.isSupported) return [certificatesMessages.listUnsupported({ position })]
    if (isAheadOf(list, readable)) return [certificatesMessages.deltaAhead({ number: String(list.baseNumber) })]
    return alone.includes(list) ? [certificatesMessages.deltaAlone({ position })] : []
  })
}
