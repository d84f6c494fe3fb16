/** Keeps the revocation lists of an authority that its replacement leaves out. */
import {
  identityOf,
  isDelta,
  isFull,
  isIssuedBy,
  isListOf,
  isOlder,
  listsOf,
  type RevocationList,
} from '../../base/x509/crl.ts'
import type { CertificateContent } from '../../state/types.ts'
import { certificatesOf } from './facts.ts'

/**
 * Adds the lists of `known` that the new CAs have signed, and that no list of `content` replaces. Of two lists of one
 * series only one is stored, because both may not fit.
 * @param keepsNewer a newer list of `known` also wins over the one that `content` has
 * @param previous the version before `known`, which has the lists of a CA that returns
 */
export function withKeptLists<Content extends CertificateContent>(
  content: Content,
  known: CertificateContent | undefined,
  { keepsNewer = false, previous }: { keepsNewer?: boolean; previous?: CertificateContent | undefined } = {},
): Content {
  if (content.kind !== 'authority' || known?.kind !== 'authority') return content
  const given = listsOf(content.revocations)
  const former = previous?.kind === 'authority' ? listsOf(previous.revocations) : []
  const present = former.length === 0 ? [] : certificatesOf(known.certificates).map(identityOf)
  const stored = [...listsOf(known.revocations), ...former.filter((list) => !present.some((ca) => isListOf(list, ca)))]
  const kept = new Set<RevocationList>()
  const replaced = new Set<RevocationList>()
  for (const issuer of stored.length === 0 ? [] : certificatesOf(content.certificates)) {
    const identity = identityOf(issuer)
    const own = given.filter((list) => isIssuedBy(list, issuer, identity))
    for (const list of stored.filter((one) => isIssuedBy(one, issuer, identity))) {
      const series = own.filter((one) => isDelta(one) === isDelta(list) && one.scope.key === list.scope.key)
      const wins = (one: RevocationList): boolean => keepsNewer && one.pem !== list.pem && !isOlder(list, one)
      if (!series.every(wins) || own.some((one) => supersedes(one, list))) continue
      kept.add(list)
      for (const one of series) replaced.add(one)
    }
  }
  if (kept.size === 0) return content
  const lists = [...given.filter((list) => !replaced.has(list)), ...kept]
  return { ...content, revocations: lists.map(({ pem }) => pem).join('') }
}

/** A newer full list includes the delta lists before it, and ends an expired list of a former distribution point. */
function supersedes(list: RevocationList, stored: RevocationList): boolean {
  if (!isFull(list) || !isOlder(stored, list)) return false
  return list.scope.key === stored.scope.key || (stored.nextUpdateEpochMs ?? Infinity) <= Date.now()
}
