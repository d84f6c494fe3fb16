/** Whether an imported document does anything. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'
import { poolsOfRoute } from '../../config/rules/route.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import type { Route } from '../../config/schema/route.ts'
import type { Draft } from './draft.ts'

/** Why no client would get anything from the listeners; undefined when one leads to a member or a response. */
export function whyNothingIsServed({ listeners, pools }: ConfigurationDocument): Message | undefined {
  if (listeners.length === 0) return importsMessages.noListener()
  const serving = new Set(
    pools.filter((pool) => pool.members.length > 0 || pool.maintenance?.enabled).map(({ name }) => name),
  )
  const serves = ({ pool, routes, redirectToHttps, scripts = [] }: Listener): boolean =>
    scripts.length > 0 ||
    redirectToHttps !== undefined ||
    serving.has(pool ?? '') ||
    routes.some(
      (route) =>
        ((route.respond ?? route.redirect ?? route.static) !== undefined && route.match?.methods?.join() !== 'TRACE') ||
        poolsOfRoute(route).some((name) => serving.has(name)),
    )
  return listeners.some(serves) ? undefined : importsMessages.noTarget()
}

const siteOf = ({ hosts, match }: Route): string => `${hosts.join()} ${match?.hostRegex ?? ''}`

function locksWholeSite({ name, paths, match }: Route): boolean {
  const { hostRegex: _hostRegex, ...conditions } = match ?? {}
  return (
    /^(locked|blocked-line)\b/.test(name) &&
    paths.length === 0 &&
    Object.values(conditions).every((value) => Array.isArray(value) && value.length === 0)
  )
}

/**
 * Why the main service of a proxy's file does not work, although the document serves something, such as a redirect to
 * HTTPS. undefined: nothing is known against it.
 */
export function whyUnusable(document: ConfigurationDocument, { lostService, notes }: Draft): Message | undefined {
  if (lostService !== undefined) {
    const { file, line } = lostService
    return importsMessages.mainServiceEmpty({ line: file === undefined ? line : `${file}:${line}` })
  }
  const { listeners, pools, accessLists = [] } = document
  const working = new Set(
    pools.filter(({ members }) => members.some(({ state }) => state !== 'disabled')).map(({ name }) => name),
  )
  const everybody = new Set(
    accessLists
      .filter(({ prefixes }) => prefixes.includes('0.0.0.0/0') && prefixes.includes('::/0'))
      .map(({ name }) => name),
  )
  const serves = (route: Route): boolean =>
    (route.respond?.status ?? 500) < 300 ||
    route.static !== undefined ||
    poolsOfRoute(route).some((name) => working.has(name))
  const works = ({ enabled = true, deny = [], pool, routes, scripts = [] }: Listener): boolean => {
    // A status page or another single path does not make up for a site whose main route is locked.
    const lockedSites = new Set(routes.filter(locksWholeSite).map(siteOf))
    return (
      enabled &&
      !deny.some((name) => everybody.has(name)) &&
      (scripts.length > 0 ||
        working.has(pool ?? '') ||
        routes.some((route) => serves(route) && !lockedSites.has(siteOf(route))))
    )
  }
  const hasLoss = notes.some(({ blocks, whyCoded }) => blocks ?? whyCoded?.code === 'nginx.locationWithoutAction')
  const onlyRedirects = listeners.every(({ routes }) => routes.at(-1)?.redirect !== undefined)
  return hasLoss && !onlyRedirects && !listeners.some(works) ? importsMessages.mainServiceRefused() : undefined
}
