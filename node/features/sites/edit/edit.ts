/** Applies the body of `PATCH /sites/HOST` to a draft. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { setCertificate } from './certificates.ts'
import { redirectFrom, redirectTo } from './domain-redirects.ts'
import { separateRedirect } from './separate-redirect.ts'
import type { SiteDraft } from './draft.ts'
import { addAddress, removeAddress, setHttps } from './endpoints.ts'
import { setErrorPage } from './error-page.ts'
import { updateFormerPools } from './former-pools.ts'
import { updateChecks } from './health-checks.ts'
import { moveSite } from './move.ts'
import { setNames } from './names.ts'
import { putRule, removeRule } from './path-rules.ts'
import { setPathLimits, setPathPolicies } from './path-settings.ts'
import { setHealthPath, setSticky } from './pool-settings.ts'
import { keepChallenges } from './certificate-choice.ts'

/** These change the listeners or names that all other parts start from, so each needs a request of its own. */
const soleFields = ['https', 'addAddress', 'removeAddress', 'redirectTo', 'redirectFrom'] as const

/** The first field that a site cannot change while it lives in routes. */
function routingField(draft: SiteDraft, body: EditBody): string | undefined {
  const { hosts, rules = [], removeRules = [], pathLimits } = body
  if (hosts !== undefined && hosts.join() !== draft.hosts.join()) return 'hosts'
  if (rules.some(({ status }) => status === undefined)) return 'rules'
  if (pathLimits?.timeout) return 'pathLimits'
  if (removeRules.length > 0 && draft.redirector !== undefined) return 'removeRules'
  return [...soleFields, 'pool', 'certificate', 'acme'].find((field) => body[field as keyof EditBody] !== undefined)
}

export function* editSite(draft: SiteDraft, body: EditBody): Steps {
  const { out } = draft
  const { rules = [], removeRules = [] } = body
  draft.bypass.confirmed = body.bypass ?? []
  draft.isForced = body.force === true
  const fields = Object.keys(body).filter((field) => field !== 'bypass')
  const sole = soleFields.find((field) => body[field] !== undefined)
  if (sole !== undefined && fields.length > 1) return out.refuse(`/${sole}`, siteMessages.exactlyOne({ fields }))
  const routing = routingField(draft, body)
  if (routing !== undefined) {
    separateRedirect(draft)
    if (!draft.requireEntry(`/${routing}`)) return
  }

  if (body.https !== undefined) setHttps(draft, body.https)
  if (body.addAddress !== undefined) addAddress(draft, body.addAddress)
  if (body.removeAddress !== undefined) removeAddress(draft, body.removeAddress)
  if (body.redirectTo !== undefined) yield* redirectTo(draft, body.redirectTo)
  if (body.redirectFrom !== undefined) redirectFrom(draft, body.redirectFrom)
  if (routing === 'hosts') setNames(draft, body.hosts!)
  if (out.problems.length > 0) return
  if (sole === undefined && draft.entry !== undefined) setCertificate(draft, body)
  moveSite(draft, body)
  if (body.sticky !== undefined) setSticky(draft, body.sticky)
  if (body.healthPath !== undefined) setHealthPath(draft, body.healthPath)
  if (body.authProviders !== undefined)
    draft.set({ authProviders: body.authProviders as NonNullable<typeof draft.stored.authProviders> })
  if (body.errorPage !== undefined) setErrorPage(draft, body.errorPage)
  if (body.pathPolicies !== undefined) setPathPolicies(draft, body.pathPolicies)
  for (const [at, path] of removeRules.entries()) removeRule(draft, path, `/removeRules/${at}`)
  for (const [at, rule] of rules.entries()) {
    if (rules.findIndex(({ path }) => path === rule.path) < at)
      out.refuse(`/rules/${at}/path`, siteMessages.pathTwice({ path: rule.path }))
    else putRule(draft, rule, `/rules/${at}`)
  }
  if (body.pathLimits !== undefined && out.problems.length === 0) setPathLimits(draft, body.pathLimits)
  if (out.problems.length > 0) return
  if (sole !== undefined) keepChallenges(draft)
  updateChecks(draft, draft.hosts)
  updateFormerPools(draft)
}
