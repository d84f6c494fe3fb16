/** Replies with a proof-of-work page to clients that have no clearance cookie. */
import { Verdict, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { ChallengeRule } from '../plan.ts'
import type { Runtime } from '../../../traffic/proxy/runtime/runtime.ts'
import { challengePage, type Language } from './challenge-page.ts'
import { challengeResults, type ChallengeChannel } from './channels.ts'
import { ClearanceCookies } from './clearance-cookies.ts'
import { puzzleFor, type Clearance } from './clearance.ts'
import { ClientCounter, Clients } from './clients.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { abuseMessages } from '../messages/en.ts'
import { hasPassed, type GuardFilterFactory } from '../../../traffic/proxy/filters/core/layers.ts'
import { layerPlanOf } from '../../../traffic/proxy/route/site-table.ts'
import { guardContextOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { layerOf } from '../../../config/filters/resolve.ts'
import { challengeGuard } from '../guard.ts'

/** How far the clock of the node that issued a puzzle may be ahead, seconds. */
const maxSkewS = 300

const pageCount = challengeResults.indexOf('page')
const refusedCount = challengeResults.indexOf('refused')
const clearedCount = challengeResults.indexOf('cleared')

const accept = ascii('accept')
const acceptLanguage = ascii('accept-language')
const fetchMode = ascii('sec-fetch-mode')

const caches = new WeakMap<Runtime, { readonly clients: Clients; readonly cookies: ClearanceCookies }>()

export const challenge: GuardFilterFactory<'challenge'> = (context, guard) => {
  const { runtime, route } = context
  const { plan } = context.listener
  const layer = layerOf(guard)
  const rule =
    layer !== undefined
      ? layerPlanOf(layer).abuse!.challenge!
      : plan.abuse!.challenges.get(guard.owner === 'route' ? route!.name : '')!
  const decide = challengeGuard.prepare(guard, guardContextOf(context, guard))
  const cache = caches.get(runtime) ?? { clients: new Clients(runtime.shared.keyHash), cookies: new ClearanceCookies() }
  caches.set(runtime, cache)
  const channel = runtime.channels.get<ChallengeChannel>('challenge')
  const requests = rule.requests && new ClientCounter(rule.requests)
  let isSendingPage = false
  const described = ruleOf(context, 'challenge', ['requests', 'per', 'difficulty'])
  const hasSameRule = (earlier: typeof route): boolean => earlier?.settings.challenge === route?.settings.challenge
  const wasCounted = (exchange: FilterExchange): boolean =>
    layer === undefined ? exchange.earlierRoutes.some(hasSameRule) : hasPassed(exchange, layer, 'challenge')
  return {
    rules: [described],
    onRequestHead(exchange, head) {
      // The request has passed this rule before its route was selected again, and counts once.
      if (exchange.reroutes > 0 && wasCounted(exchange)) return Verdict.continue
      if (decide(exchange.client) === 'admit') return Verdict.continue
      const client = cache.clients.of(exchange.client.addressText)
      const { state } = channel
      if (state !== undefined && satisfies(cache.cookies.read(state.key, client.name, head), rule)) {
        Atomics.add(state.counts, clearedCount, 1)
        return Verdict.continue
      }
      if (requests !== undefined && !requests.exceeds(client, exchange.chosenMs)) return Verdict.continue
      if (state === undefined || !isNavigation(head)) {
        if (state !== undefined) Atomics.add(state.counts, refusedCount, 1)
        exchange.trail.explain(described, abuseMessages.noChallengePage)
        exchange.fail('challenge-required')
        return Verdict.replied
      }
      Atomics.add(state.counts, pageCount, 1)
      const puzzle = puzzleFor(state.key, client.name, { issuedS: nowS(), difficulty: rule.difficulty })
      exchange.trail.explain(described, abuseMessages.gotChallengePage)
      isSendingPage = true
      exchange.reply(challengePage(languageOf(head), puzzle, rule.clearanceS), 'challenge-required')
      isSendingPage = false
      return Verdict.replied
    },
    onLocalReply(_exchange, head) {
      if (!isSendingPage) return
      isSendingPage = false
      removeSecurityPolicy(head)
    },
  }
}

function nowS(): number {
  return Math.floor(Date.now() / 1000)
}

function satisfies(clearance: Clearance | undefined, rule: ChallengeRule): boolean {
  if (clearance === undefined || clearance.difficulty < rule.difficulty) return false
  const ageS = nowS() - clearance.issuedS
  return ageS >= -maxSkewS && ageS < rule.clearanceS
}

/** Never a POST: the page's reload would repeat a cross-site form submission as a same-site one. */
function isNavigation(head: Head): boolean {
  if (head.method !== Method.get || head.upgrade) return false
  const mode = head.firstValue(fetchMode)
  // Browsers send Sec-Fetch-Mode to secure origins only.
  return mode === undefined ? head.firstValue(accept)?.includes('text/html') === true : mode === 'navigate'
}

/** Browsers list languages in the order of preference. */
function languageOf(head: Head): Language {
  const first = /(?:^|,)\s*(en|ko)\b/i.exec(head.firstValue(acceptLanguage)?.slice(0, 256) ?? '')?.[1]
  return first?.toLowerCase() === 'ko' ? 'ko' : 'en'
}

/** A policy from `headers.setResponse` is meant for the application, and would block the page's script. */
function removeSecurityPolicy(head: Head): void {
  if (head.addedLength === 0) return
  const lines = head.added.toString('latin1', 0, head.addedLength)
  head.addedLength = head.added.write(lines.replace(/^content-security-policy:.*\r\n/gim, ''), 'latin1')
}
