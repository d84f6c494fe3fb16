/** `site adopt`: makes entries of sites that live in routes, and moves the guards of their routes into their policies. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import { convertSites } from '../../../config/adoption/convert.ts'
import { aliasesOf } from '../../../config/sites/reach.ts'
import { namesBelow } from '../edit/entries.ts'
import { siteMessages } from '../messages/en.ts'
import { certificateFinder, type CertificateStore } from '../edit/certificate-choice.ts'
import type { Findings } from '../edit/findings.ts'
import { adoptGuards, type Adoption } from './guards.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/** @param names one or more names of each site, in lower case */
export function* adopt(
  before: Revision,
  names: readonly string[],
  store: CertificateStore,
  out: Findings,
): Steps<Adoption> {
  // Without their guards, more routes become paths.
  const guards = yield* adoptGuards(before, names, out)
  // The sites below a wildcard may depend on its routes and certificate.
  const below = namesBelow({
    document: before.expanded,
    hosts: names.flatMap((name) => aliasesOf(before.expanded, name)),
  })
  const { document, converted, refused } = yield* convertSites(
    before.next(guards.document),
    [...names, ...below],
    certificateFinder(before.expanded, store),
  )
  out.steps.unshift(...converted.map(({ name, hosts }) => siteMessages.convertsSite({ name, hosts })))
  for (const [host, cause] of refused) out.warnings.push(siteMessages.staysInRoutes({ host, cause }))
  return { document, adoptable: guards.adoptable + converted.length }
}
