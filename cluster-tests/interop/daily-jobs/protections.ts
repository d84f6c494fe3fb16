/** The operator's side: turns the protections on, tunes the WAF, and reads what it has done. */
import { writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import type { ConfigView } from '../../../node/api/contract/types.ts'
import type { WafEventsView, WafReviewView, WafStatusView } from '../../../node/features/waf/api-schemas.ts'
import type { WafScreenStatus } from '../../../node/features/waf/service/views.ts'
import { untilWith } from '../../../testing/until.ts'
import { scratchDirectory, type Owner } from '../programs.ts'
import { chosenRuleSet } from '../waf/rule-set.ts'
import { hostOf, siteAddress, type Front } from './front.ts'

/** Engines report their counts once a second. */
const until = untilWith({ everyMs: 1500, timeoutMs: 120_000 })

/** The listener of all sites. */
const listener: string = 'https'
/** A site on the same listener that is never tuned. */
export const neighbour: string = hostOf('neighbour')

const protections: object = {
  cache: {},
  compression: {},
  requestBuffering: { maxBytes: 4 * 2 ** 30 },
  rateLimit: { requests: 100, per: '1s', burst: 400 },
  // The manual's example.
  ban: { requests: 600, errors: 20, errorStatuses: [401, 403, 404, 429], per: '1m', banTime: '10m' },
}

/** Uploads the rule set that HAECHI_CRS names, and returns its name. */
async function uploadRuleSet(owner: Owner, front: Front): Promise<string | undefined> {
  const archive = chosenRuleSet()
  if (archive === undefined) return undefined
  const file = `${scratchDirectory(owner)}/crs.tar.gz`
  writeFileSync(file, archive)
  await front.haechi('files', 'put', 'crs', file)
  return 'crs'
}

/** Declares the listener with every protection on. Its WAF detects, until a review switches a site to blocking. */
export async function protect(owner: Owner, front: Front): Promise<void> {
  const waf = { mode: 'detect', ruleSet: await uploadRuleSet(owner, front) }
  const { document } = await front.api<ConfigView>('GET', '/config')
  const port = { name: listener, address: siteAddress, port: 443, protocol: 'https', tls: {} }
  const listeners = [...document.listeners, { ...port, ...protections, waf }]
  await front.change('PUT', '/config', { ...document, listeners })
  await screenCounts(front)
}

export async function setProfile(front: Front, host: string, profile: string): Promise<void> {
  await front.haechi('waf', 'exclude', listener, '--route', host.replaceAll('.', '-'), '--profile', profile)
  await screenCounts(front)
}

type Review = Pick<WafReviewView, 'setAside'> & { proposals: (WafReviewView['proposals'][number] & { id: string })[] }

/** Accepts every proposal of a site's review, and switches the site to blocking. */
export async function acceptReview(front: Front, host: string): Promise<Review> {
  await screenCounts(front)
  const review = JSON.parse(await front.haechi('waf', 'review', host, '--json')) as Review
  const ids = review.proposals.map(({ id }) => id).join()
  await front.haechi('waf', 'review', host, '--block', ...(ids === '' ? [] : ['--accept', ids]))
  return review
}

/** Waits until the current rules are loaded, and the engines have reported all requests so far. */
export function screenCounts(front: Front): Promise<WafScreenStatus> {
  let previous: WafScreenStatus | undefined
  return until('the WAF is ready and idle', async () => {
    const [ruleSet] = (await front.api<WafStatusView>('GET', '/waf')).ruleSets
    const isIdle = isDeepStrictEqual(previous, ruleSet?.screen)
    previous = ruleSet?.screen
    return ruleSet?.state === 'ready' && isIdle && previous
  })
}

/** One line for each WAF event of a client. */
export async function eventsOf(front: Front, client: string): Promise<string[]> {
  const { events } = await front.api<WafEventsView>('GET', `/waf/events?client=${client}&limit=1000`)
  return events.map(({ method, path, reason, rules }) => {
    const targets = [...Map.groupBy(rules, ({ target }) => target)]
    const matches = targets.map(([target, matched]) => `${target} (${matched.map(({ id }) => id).join(' ')})`)
    return `${method} ${path}: ${reason} ${matches.join(', ')}`
  })
}
