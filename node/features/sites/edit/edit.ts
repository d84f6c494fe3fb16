/** Applies the body of `PATCH /sites/HOST` to a draft. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { readHosts } from '../publish/addresses.ts'
import { updateCertificates } from './certificates.ts'
import type { SiteDraft } from './draft.ts'
import { isOnlyRedirect, redirectFrom, redirectTo } from './domain-redirects.ts'
import { addAddress, removeAddress, setHttps } from './endpoints.ts'
import { setErrorPage } from './error-page.ts'
import { updateFormerPools } from './former-pools.ts'
import { updateChecks } from './health-checks.ts'
import { moveSite } from './move.ts'
import { addNames, type Bypass, namesClaim, retarget } from './names.ts'
import { putRule, removeRule } from './path-rules.ts'
import { setPathLimits, setPathPolicies } from './path-settings.ts'
import { setHealthPath, setSticky } from './pool-settings.ts'
import { refuseLoops } from './redirect-routes.ts'
import { removeSite } from './removal.ts'
import { keepNames } from './split.ts'
import { extendGuards } from './unknown-hosts.ts'
import { withdrawNames } from './withdrawal.ts'

/** These change the listeners or names that all other parts start from, so each needs a request of its own. */
const soleFields = ['https', 'addAddress', 'removeAddress', 'redirectTo', 'redirectFrom'] as const

function* editSoleField(draft: SiteDraft, body: EditBody): Steps {
  if (body.redirectTo === '' && isOnlyRedirect(draft))
    return void (yield* removeSite(draft, { origin: undefined, isAdministrator: false }))
  if (body.https !== undefined) yield* setHttps(draft, body.https)
  if (body.addAddress !== undefined) yield* addAddress(draft, body.addAddress)
  if (body.removeAddress !== undefined) yield* removeAddress(draft, body.removeAddress)
  if (body.redirectTo !== undefined) redirectTo(draft, body.redirectTo)
  if (body.redirectFrom !== undefined) yield* redirectFrom(draft, body.redirectFrom)
  if (draft.out.problems.length > 0) return
  if (body.redirectFrom !== undefined) updateChecks(draft, draft.hosts)
  updateFormerPools(draft)
  extendGuards(draft)
}

export function* editSite(draft: SiteDraft, body: EditBody): Steps {
  const { out } = draft
  const { bypass: confirmed = [], rules = [], removeRules = [] } = body
  draft.bypassed = confirmed
  const sole = soleFields.find((field) => body[field] !== undefined)
  if (sole !== undefined) {
    const fields = Object.keys(body).filter((field) => field !== 'bypass')
    return fields.length > 1
      ? out.refuse(`/${sole}`, siteMessages.exactlyOne({ fields }))
      : yield* editSoleField(draft, body)
  }
  const bypassed = new Set<string>()
  const bypass: Bypass = ({ name: route }, { name: listener }) => {
    bypassed.add(route)
    if (!confirmed.includes(route)) out.refuse('/bypass', siteMessages.wouldBypass({ route, listener }))
  }
  const hosts = body.hosts === undefined ? draft.hosts : readHosts(body.hosts, draft.main.listener.port, out)
  const added = hosts.filter((host) => !draft.hosts.includes(host))
  const removed = draft.hosts.filter((host) => !hosts.includes(host))
  if (added.length > 0) yield* addNames(draft, added, bypass)
  if (out.problems.length > 0) return

  draft.hosts = hosts
  if (removed.includes(draft.host)) draft.host = hosts[0]!
  if (removed.length > 0) {
    yield* withdrawNames(draft, removed)
    retarget(draft, removed)
  }
  yield* updateCertificates(draft, body, added, removed)
  moveSite(draft, body)
  if (body.sticky !== undefined) setSticky(draft, body.sticky)
  if (body.healthPath !== undefined) setHealthPath(draft, body.healthPath)
  if (body.errorPage !== undefined) setErrorPage(draft, body.errorPage)
  if (body.pathPolicies !== undefined) setPathPolicies(draft, body.pathPolicies)
  for (const [at, path] of removeRules.entries()) yield* removeRule(draft, path, `/removeRules/${at}`, bypass)
  for (const [at, rule] of rules.entries()) {
    if (rules.findIndex(({ path }) => path === rule.path) < at)
      out.refuse(`/rules/${at}/path`, siteMessages.pathTwice({ path: rule.path }))
    else yield* putRule(draft, rule, `/rules/${at}`, bypass)
  }
  if (body.pathLimits !== undefined && out.problems.length === 0) yield* setPathLimits(draft, body.pathLimits, body)
  if (out.problems.length === 0 && rules.some(({ redirect }) => redirect !== undefined))
    refuseLoops(draft, hosts, '/rules')
  if (added.length > 0) draft.claims.push(namesClaim(draft, added))
  if (out.problems.length === 0) {
    keepNames(draft)
    updateChecks(draft, hosts)
    updateFormerPools(draft)
    extendGuards(draft)
  }
  for (const [at, route] of confirmed.entries())
    if (!bypassed.has(route)) out.refuse(`/bypass/${at}`, siteMessages.needlessBypass({ route }))
}
