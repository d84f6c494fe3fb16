/** Verifies downloaded revocation lists, and merges them with those of an authority. */
import { MessageError } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import {
  graceMsOf,
  identityOf,
  isAheadOf,
  isDelta,
  isFull,
  isIssuedBy,
  isOlder,
  listsOf,
  type RevocationList,
} from '../../../base/x509/crl.ts'
import { certificatesOf } from '../../../traffic/certificates/facts.ts'
import { blockOf } from '../../../traffic/certificates/forms.ts'
import { revocationBlocks } from '../../../traffic/certificates/revocation-list.ts'
import { listsMessages } from '../messages/en.ts'

interface Authority {
  readonly certificates: string
  readonly revocations: string
}

/** For two lists of one CA: whether the newer replaces the other. */
const isSameKind = (list: RevocationList, other: RevocationList): boolean =>
  other.isSupported && isDelta(list) === isDelta(other) && list.scope.key === other.scope.key

const hasEnded = (list: RevocationList, nowEpochMs: number): boolean =>
  (list.nextUpdateEpochMs ?? Infinity) + graceMsOf(list) <= nowEpochMs

/** @returns the lists of a response. Throws unless all of them can replace those in use. */
export function* verifiedLists(body: Buffer, authority: Authority, nowEpochMs: number): Steps<RevocationList[]> {
  const text = body[0] === 0x30 ? blockOf('X509 CRL', body).text : body.toString('latin1')
  yield
  const blocks = revocationBlocks(text)
  yield
  const lists = blocks.flatMap(listsOf)
  if (lists.length === 0 || lists.length < blocks.length) throw new MessageError(listsMessages.notCrl())
  yield
  const issuers = certificatesOf(authority.certificates)
  const held = listsOf(authority.revocations)
  for (const list of lists) {
    yield
    const issuer = issuers.find((one) => isIssuedBy(list, one))
    if (issuer === undefined) throw new MessageError(listsMessages.wrongIssuer())
    if (!list.isSupported) throw new MessageError(listsMessages.partial())
    if (list.thisUpdateEpochMs > nowEpochMs || hasEnded(list, nowEpochMs))
      throw new MessageError(listsMessages.notCurrent())
    if (held.some((one) => isSameKind(list, one) && isOlder(list, one) && isIssuedBy(one, issuer)))
      throw new MessageError(listsMessages.older())
  }
  return lists
}

/** Whether `newer` starts from a full list that is missing, so that `delta` has revocations that no other list has. */
const fillsGap = (delta: RevocationList, newer: RevocationList, full: readonly RevocationList[]): boolean =>
  isAheadOf(newer, full) &&
  delta.baseNumber! < newer.baseNumber! &&
  !full.some((one) => one.scope.key === delta.scope.key && isOlder(delta, one))

/**
 * The newest full and delta list of each CA and scope, and the authority's own lists that none of them replaces. An
 * older delta list stays for as long as the full list that has taken over its entries is missing.
 */
export function* mergedLists(
  authority: Authority,
  downloaded: readonly RevocationList[],
  nowEpochMs: number,
): Steps<RevocationList[]> {
  const held = listsOf(authority.revocations)
  const candidates = [...downloaded, ...held].filter(({ isSupported }) => isSupported)
  const kept = new Set(held)
  for (const issuer of certificatesOf(authority.certificates)) {
    yield
    const identity = identityOf(issuer)
    const own = candidates.filter((list) => isIssuedBy(list, issuer, identity))
    const full = own.filter(isFull)
    const subject = issuer.subject.replaceAll('\n', ', ')
    if (full.length === 0 && own.some((list) => downloaded.includes(list)))
      throw new MessageError(listsMessages.deltaAlone({ subject }))
    // With one list in an authority, a handshake needs one for each CA.
    if (full.length === 0 && held.length === 0) throw new MessageError(listsMessages.uncovered({ subject }))
    const hasCurrent = full.some((list) => !hasEnded(list, nowEpochMs))
    for (const list of own) {
      const newest = own
        .filter((one) => isSameKind(list, one) && !fillsGap(list, one, full))
        .reduce((best, one) => (isOlder(best, one) ? one : best))
      // The CA has changed its distribution point, or no longer publishes delta lists.
      const isLeftOver =
        hasCurrent && hasEnded(list, nowEpochMs) && (isFull(list) || full.some((one) => isOlder(list, one)))
      if (list === newest && !isLeftOver) kept.add(list)
      else kept.delete(list)
    }
  }
  return [...kept].sort((a, b) => (a.pem < b.pem ? -1 : 1))
}
