/** The redirect of a site's front page: the exact path `/`. As a prefix, `/` would take the whole site. Pure. */
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import type { EntryPath } from '../../../config/schema/site.ts'
import { without } from '../../../config/values/fields.ts'
import { hasPathConditions } from '../../../config/values/site-path.ts'
import type { SiteSettings } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { withoutAction, withPaths } from './entries.ts'

const isFrontPage = (one: EntryPath): boolean => one.path === '/' && one.exact === true && !hasPathConditions(one)

export function frontPageRuleOf({ entry }: SiteDraft): SiteSettings['rules'] {
  const { location, path, status } = entry?.paths?.find(isFrontPage)?.redirect ?? {}
  const redirect = location ?? path
  return redirect === undefined
    ? []
    : [{ path: '/', redirect, ...((status === 301 || status === 308) && { permanent: true }) }]
}

export function redirectFrontPage(draft: SiteDraft, redirect: NonNullable<EntryPath['redirect']>, field: string): void {
  const redirected = (one: EntryPath): EntryPath => ({ ...withoutAction(one), redirect })
  draft.edit((entry) => {
    const { paths = [] } = entry
    return paths.some(isFrontPage)
      ? withPaths(entry, (one) => (isFrontPage(one) ? redirected(one) : one))
      : { ...entry, paths: [...paths, { path: '/', exact: true, redirect }] }
  }, field)
  draft.results.push(siteMessages.resultFrontPage({ target: redirect.location! }))
}

export function endFrontPageRedirect(draft: SiteDraft, field: string): void {
  if (!draft.requireEntry(field)) return
  const next = withPaths(draft.entry!, (one) => (isFrontPage(one) ? without(one, 'redirect') : one))
  if (next === draft.entry) return draft.out.refuse(field, siteMessages.noRule({ path: '/' }))
  if (!hasRouting(next)) return draft.out.refuse(field, siteMessages.lastRule({ path: '/' }))
  draft.edit(() => next, field)
  draft.results.push(siteMessages.resultNoRule({ path: '/' }))
}
