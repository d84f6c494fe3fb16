/**
 * The defaults for the servers of a site, whether it lists them in `servers` or names a declared pool. Pure.
 * A field that gets a default here must be in `webDefaultFields`.
 *
 * The times follow from the datacenter soak (docs/testing/soak.md), whose visitors give up after 3 s. The schema's
 * `interval: 2s`, `fall: 3` and `rise: 2` stay: a server is down 3.6 to 6.6 s after it has died, and a pause of 2.5 s
 * fails at most two probes. A longer interval misses both limits for a silent server LAN, which `connectTimeout` names.
 */
import type { HealthCheck, Pool } from '../schema/document.ts'
import { parseDuration } from '../values/duration.ts'
import { completed } from './complete.ts'
import { shapes } from './shapes.ts'

export const webCheckTiming = {
  /** A front page can take seconds. With less, a slow application would lose servers that work. */
  timeout: '5s',
  /**
   * The kernel accepts a connection at once, however slow the page is. This allows for one lost SYN, which is sent again
   * after 1 s. When a node's way to the servers drops all packets, the status must show it within 5 s: one interval with
   * its jitter and this time are 4.2 s. The VIP must move within 15 s: the servers are down after 8.6 s, and the node
   * then waits 4.7 s for the verdict of the others (`traffic/health/reach.ts`).
   */
  connectTimeout: '2s',
  /** After a deployment, the first server to return takes the visitors of those that are still down. */
  downInterval: '1s',
} as const

/** Many healthy applications respond to `/` with 401 or 404. */
export const healthStatuses = { withoutPath: '200-499', withPath: '200-399' } as const

/**
 * As in HAProxy, a request waits 3 s for the last server to restart. The last retry of a sticky visitor goes to another
 * server, so that visitor waits 2 to 2.2 s. With more, the visitors of a dead server give up; with less, a short restart
 * moves them away from their sessions.
 */
const retrying = { retries: 3, retryDelay: '1s' } as const

/** Ejections are few and short, because the remaining servers must carry the load. */
const passiveDefaults = { failures: 10, minimumClients: 3, maxEjected: 10, maxEjectionTime: '1m' } as const

/** The request that the servers get for a site's front page. */
export interface FrontPage {
  /** Undefined: the site has only wildcards. */
  readonly host: string | undefined
  readonly path: string
}

/** A pool with only the fields that its author wrote. */
export type WrittenPool = { readonly [Field in keyof Pool]?: Partial<Pool[Field]> | undefined }

/**
 * The complete pool.
 * @param frontPage undefined: the servers have other users too, so the failure of this site's page must not take them down
 */
export function withWebDefaults(written: WrittenPool, frontPage: FrontPage | undefined): Pool {
  const { balance, healthCheck, additionalChecks = [], passiveHealth, tls } = written
  // Such pools send all requests to the one member that the whole cluster has chosen.
  const isSingleActive = balance === 'single-active'
  const checksRole = [healthCheck, ...additionalChecks].some((check) => check?.role !== undefined)
  return completed(shapes.pool, {
    ...retrying,
    abortOnClose: true,
    ...(!isSingleActive && !checksRole && { serveWhenSlow: true }),
    ...written,
    healthCheck: checkOf(written, frontPage),
    passiveHealth: isSingleActive ? passiveHealth : passiveHealthOf(written),
    tls: tls && completed(shapes.poolTls, { applyToChecks: true, ...tls }),
  })
}

/** The console also expands a duration that is only half typed. */
export const isLonger = (a: string, b: string): boolean => (parseDuration(a) ?? 0) > (parseDuration(b) ?? 0)

function checkOf({ healthCheck: written = {}, tls }: WrittenPool, frontPage: FrontPage | undefined): HealthCheck {
  const webType = tls === undefined || tls.enabled === false ? 'http' : 'https'
  const sendsBytes = (written.send ?? written.expect ?? written.steps) !== undefined
  const hasPage = frontPage !== undefined || written.path !== undefined
  const { type = hasPage && !sendsBytes ? webType : 'tcp', timeout = webCheckTiming.timeout } = written
  if (type !== 'http' && type !== 'https') return completed(shapes.healthCheck, { ...written, type })
  return completed(shapes.healthCheck, {
    type,
    ...frontPage,
    expectStatus: written.path === undefined ? healthStatuses.withoutPath : healthStatuses.withPath,
    ...webCheckTiming,
    ...(!isLonger(timeout, webCheckTiming.connectTimeout) && { connectTimeout: undefined }),
    ...written,
  })
}

function passiveHealthOf({ passiveHealth: written = {} }: WrittenPool): Pool['passiveHealth'] {
  const { ejectionTime = shapes.passiveHealth.ejectionTime } = written
  const longest = isLonger(ejectionTime, passiveDefaults.maxEjectionTime) && { maxEjectionTime: ejectionTime }
  return completed(shapes.passiveHealth, { ...passiveDefaults, ...longest, ...written })
}
