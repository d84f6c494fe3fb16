/** Verifies downloaded revocation lists, and merges them with those of an authority. */
import type { X509Certificate } from 'node:crypto'
import { MessageError } from '../../../../messages/message.ts'
import { certificatesOf } from '../../../traffic/certificates/facts.ts'
import { blockOf } from '../../../traffic/certificates/forms.ts'
import {
  identityOf,
  isListOf,
  readRevocationList,
  revocationBlocks,
  type RevocationList,
} from '../../../traffic/certificates/revocation-list.ts'
import { isSignedWith, isSupported } from '../../../base/x509/signature.ts'
import { listsMessages } from '../messages/en.ts'

interface Authority {
  readonly certificates: string
  readonly revocations: string
}

const isIssuer = (list: RevocationList, issuer: X509Certificate): boolean =>
  isListOf(list, identityOf(issuer)) && isSupported(list.algorithm) && isSignedWith(list, issuer.publicKey)

const isOlder = (list: RevocationList, other: RevocationList): boolean =>
  list.thisUpdateEpochMs === other.thisUpdateEpochMs
    ? list.number < other.number
    : list.thisUpdateEpochMs < other.thisUpdateEpochMs

const readAll = (blocks: readonly string[]): { pem: string; list: RevocationList }[] =>
  blocks.flatMap((pem) => {
    const list = readRevocationList(pem)
    return list === undefined ? [] : [{ pem, list }]
  })

/** @returns the lists of a response, in PEM. Throws unless all of them can replace those in use. */
export function verifiedLists(body: Buffer, authority: Authority, nowEpochMs: number): string[] {
  const blocks = revocationBlocks(body[0] === 0x30 ? blockOf('X509 CRL', body).text : body.toString('latin1'))
  const lists = readAll(blocks)
  if (lists.length === 0 || lists.length < blocks.length) throw new MessageError(listsMessages.notCrl())
  const issuers = certificatesOf(authority.certificates)
  const held = readAll(revocationBlocks(authority.revocations))
  for (const { list } of lists) {
    const issuer = issuers.find((one) => isIssuer(list, one))
    if (issuer === undefined) throw new MessageError(listsMessages.wrongIssuer())
    if (!list.isComplete) throw new MessageError(listsMessages.partial())
    if (list.thisUpdateEpochMs > nowEpochMs || (list.nextUpdateEpochMs ?? Infinity) <= nowEpochMs)
      throw new MessageError(listsMessages.notCurrent())
    if (held.some((one) => one.list.isComplete && isIssuer(one.list, issuer) && isOlder(list, one.list)))
      throw new MessageError(listsMessages.older())
  }
  return blocks
}

/** The newest complete list of each CA, and the authority's own lists that none of them replaces. */
export function mergedLists(authority: Authority, downloaded: readonly string[]): string[] {
  const held = readAll(revocationBlocks(authority.revocations))
  const candidates = [...readAll(downloaded), ...held].filter(({ list }) => list.isComplete)
  const kept = new Set(held)
  for (const issuer of certificatesOf(authority.certificates)) {
    const identity = identityOf(issuer)
    const own = candidates.filter(({ list }) => isListOf(list, identity) && isIssuer(list, issuer))
    // With one list in an authority, a handshake needs one for each CA.
    if (own.length === 0 && held.length === 0)
      throw new MessageError(listsMessages.uncovered({ subject: issuer.subject.replaceAll('\n', ', ') }))
    if (own.length === 0) continue
    const newest = own.reduce((best, one) => (isOlder(best.list, one.list) ? one : best))
    for (const one of own) if (one !== newest) kept.delete(one)
    kept.add(newest)
  }
  return [...kept].map(({ pem }) => `${pem.trim()}\n`).sort()
}

/** When the first of the lists has a tenth of its lifetime left. CAs publish the next one before that. */
export function renewalDueOf(revocations: string): number | undefined {
  const times = readAll(revocationBlocks(revocations)).flatMap(({ list }) => {
    const { thisUpdateEpochMs: start, nextUpdateEpochMs: end } = list
    return end === undefined ? [] : [end - (end - start) / 10]
  })
  return times.length === 0 ? undefined : Math.min(...times)
}
