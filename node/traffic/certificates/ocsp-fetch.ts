/**
 * Fetches the OCSP responses that all nodes staple (RFC 6960 Appendix A: HTTP POST). Only the leader fetches; each
 * response is verified, replicated, and refreshed after half of its validity.
 */
import { X509Certificate } from 'node:crypto'
import { backoff } from '../../../libc/backoff.ts'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { type Budget, Budgets } from '../../observe/budget/budget.ts'
import { retryAfterOf } from '../../observe/budget/outcome.ts'
import { combineContacts } from '../../observe/dependencies/combine.ts'
import { ContactRecord } from '../../observe/dependencies/contact.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { summariesOf } from '../../base/x509/summary.ts'
import { certificatesOf } from './facts.ts'
import type { OcspCheck } from './ocsp-messages.ts'
import { ocspFactsOf, responderOf } from './ocsp.ts'
import { waitingDisk } from '../../base/disk/disk.ts'
import { responderRule, type ResponderRule } from '../../base/http-client/responder-address.ts'
import { sendOutbound } from '../../base/http-client/outbound.ts'
import { readBody } from '../../base/http-client/send.ts'

const importMessages = waitingDisk.lazy(() => import('./ocsp-messages.ts'))

type KeyPair = Extract<StoredCertificate, { kind: 'key-pair' }>

export interface OcspAskerOptions {
  readonly log: Log
  /** Replicates a response, or removes it if empty. Resolves with false if the cluster refused the write. */
  readonly store: (of: KeyPair, response: Uint8Array) => Promise<boolean>
  readonly nowEpochMs: () => number
  /** Monotonic milliseconds. */
  readonly nowMs: () => number
  /** Left out: budgets that no other node shares. */
  readonly budgets?: Budgets | undefined
  readonly timeoutMs?: number
  /** Which addresses may be called, given the cluster's. For tests, whose responders are on loopback. */
  readonly rule?: (own: readonly string[]) => Promise<ResponderRule>
}

const timeoutMs = 10_000
const maxResponseBytes = 64 * 1024
const maxAsking = 4
/** Certificates that one call of `look` parses. The others follow at the next calls. */
const maxParsed = 100
const retryMs = 60_000
const maxRetryMs = 3600_000
/** The assumed validity of a response without `nextUpdate`. */
const unlimitedMs = 12 * 3600_000

interface Schedule {
  /** Undefined: the certificate has no responder. */
  readonly url: string | undefined
  /** The responder's name in the register. */
  readonly host: string | undefined
  readonly dueEpochMs: number
}

interface Attempt {
  readonly of: KeyPair
  readonly contact: ContactRecord
  asking: boolean
  failures: number
  againMs: number
  said: string
  /** `thisUpdate` of the latest response that reported a revocation. */
  revokedEpochMs?: number
}

function scheduleOf({ chain, ocspResponse }: KeyPair): Schedule {
  const [leaf, issuer] = summariesOf(chain)
  const url =
    leaf?.hasAuthorityInfoAccess === true && issuer !== undefined
      ? responderOf(new X509Certificate(leaf.der))
      : undefined
  const host = url === undefined ? undefined : (URL.parse(url)?.host ?? url)
  const facts = ocspResponse.length === 0 ? undefined : ocspFactsOf(ocspResponse)
  if (facts === undefined) return { url, host, dueEpochMs: -Infinity }
  const { thisUpdateEpochMs, nextUpdateEpochMs = thisUpdateEpochMs + 2 * unlimitedMs } = facts
  return { url, host, dueEpochMs: (thisUpdateEpochMs + nextUpdateEpochMs) / 2 }
}

export class OcspAsker {
  readonly #options: OcspAskerOptions
  readonly #budgets: Budgets
  readonly #attempts = new Map<string, Attempt>()
  readonly #schedules = new WeakMap<KeyPair, Schedule>()
  #pairs: readonly KeyPair[] = []
  #asking = 0

  constructor(options: OcspAskerOptions) {
    this.#options = options
    this.#budgets = options.budgets ?? new Budgets()
  }

  /** A responder's `Retry-After` holds for all its certificates. */
  #budgetOf(url: string): Budget {
    return this.#budgets.of({ service: url, scope: 'node', intervalMs: 0, minIntervalMs: 0 })
  }

  /** Starts the fetches that are due, without waiting. `own`: the cluster's hosts, which are refused as responders. */
  look(pairs: readonly KeyPair[], own: readonly string[] = []): void {
    this.#pairs = pairs
    const names = new Set(pairs.map(({ name }) => name))
    for (const name of this.#attempts.keys()) if (!names.has(name)) this.#attempts.delete(name)
    const nowEpochMs = this.#options.nowEpochMs()
    const deferred = new Set<string>()
    let parsed = 0
    for (const pair of pairs) {
      if (this.#asking >= maxAsking) return
      if (!this.#schedules.has(pair)) {
        if (++parsed > maxParsed) return
        this.#schedules.set(pair, scheduleOf(pair))
      }
      const { url, dueEpochMs } = this.#schedules.get(pair)!
      if (url === undefined || nowEpochMs < dueEpochMs) continue
      const known = this.#attempts.get(pair.name)
      // A replaced certificate may have another responder, so its backoff starts again.
      const attempt =
        known !== undefined && (known.asking || known.of.index === pair.index)
          ? known
          : { of: pair, contact: new ContactRecord(), asking: false, failures: 0, againMs: -Infinity, said: '' }
      this.#attempts.set(pair.name, attempt)
      if (attempt.asking || this.#options.nowMs() < attempt.againMs || deferred.has(url)) continue
      if (this.#budgetOf(url).waitMs > 0) deferred.add(url)
      else void this.#ask(pair, url, attempt, own)
    }
  }

  /** The responders of the last `look`. @param hostsOf the sites of a certificate */
  dependencies(hostsOf: (certificate: string) => readonly string[]): Dependency[] {
    const byHost = Map.groupBy(this.#pairs, (pair) => this.#schedules.get(pair)?.host)
    byHost.delete(undefined)
    const contactOf = ({ name, index }: KeyPair): ContactRecord[] => {
      const attempt = this.#attempts.get(name)
      return attempt?.of.index === index ? [attempt.contact] : []
    }
    return [...byHost].map(([host, pairs]) => ({
      kind: 'ocsp',
      name: host!,
      contact: combineContacts(pairs.flatMap(contactOf)),
      affects: () => ({ sites: pairs.flatMap(({ name }) => hostsOf(name)) }),
    }))
  }

  async #ask(pair: KeyPair, url: string, attempt: Attempt, own: readonly string[]): Promise<void> {
    const { log, nowMs, nowEpochMs, store } = this.#options
    attempt.asking = true
    this.#asking++
    try {
      const { checkOcspResponse, ocspRequest } = await importMessages()
      const chain = certificatesOf(pair.chain)
      const rule = await (this.#options.rule ?? responderRule)(own)
      const answer = await post(url, ocspRequest(chain[0]!, chain[1]!), rule, this.#options.timeoutMs ?? timeoutMs)
      if (!answer.ok) this.#budgetOf(url).record({ result: 'failed', retryAfterMs: answer.retryAfterMs })
      const received = answer.ok ? checkOcspResponse(answer.response, chain, nowEpochMs()) : answer
      const check = afterRevocation(received, attempt)
      // The stored response may stay valid for days, and would vouch for a revoked certificate.
      if (attempt.revokedEpochMs !== undefined && pair.ocspResponse.length > 0) await store(pair, new Uint8Array())
      const stored = check.ok && answer.ok ? await store(pair, answer.response) : false
      attempt.failures = stored ? 0 : attempt.failures + 1
      // Also wait after a success, or a response that is already old on arrival would be fetched every second.
      attempt.againMs = nowMs() + backoff(retryMs, Math.max(0, attempt.failures - 1), maxRetryMs)
      const said = check.ok ? '' : check.message
      if (said !== '' && said !== attempt.said)
        log('warn', `certificate ${pair.name}: the OCSP response of ${url} ${said}`, { certificate: pair.name })
      attempt.said = said
      if (check.ok) attempt.contact.succeeded(nowEpochMs())
      else attempt.contact.failed(nowEpochMs(), certificatesMessages.ocspFailed({ name: pair.name, cause: said }))
    } catch (error) {
      // This is a bug, but traffic does not depend on OCSP, so the node must not crash.
      log('error', `certificate ${pair.name}: the OCSP response of ${url} could not be asked for`, {
        certificate: pair.name,
        error: String(error),
      })
      attempt.againMs = nowMs() + maxRetryMs
    } finally {
      attempt.asking = false
      this.#asking--
    }
  }
}

/** Notes a revocation, and refuses good responses from before it: caches keep serving them. A hold may end later. */
function afterRevocation(check: OcspCheck, attempt: Attempt): OcspCheck {
  const { revokedEpochMs = -Infinity } = attempt
  if (!check.ok) {
    if (check.revoked !== undefined) attempt.revokedEpochMs = Math.max(revokedEpochMs, check.revoked.thisUpdateEpochMs)
    return check
  }
  if (check.facts.thisUpdateEpochMs <= revokedEpochMs) {
    return { ok: false, message: 'is not newer than the response that reported the revocation' }
  }
  delete attempt.revokedEpochMs
  return check
}

type Answer =
  | { readonly ok: true; readonly response: Uint8Array }
  | { readonly ok: false; readonly message: string; readonly retryAfterMs?: number }

/** Never rejects. Any status but 200 is a failure, and redirects are not followed. */
async function post(url: string, body: Uint8Array, allowed: ResponderRule, limitMs: number): Promise<Answer> {
  const late = new Error(`did not come within ${limitMs / 1000} s`)
  const tooLarge = new Error(`is longer than ${maxResponseBytes} bytes`)
  try {
    const headers = { 'content-type': 'application/ocsp-request', accept: 'application/ocsp-response' }
    const options = { method: 'POST', headers, body, allowed, timeoutMs: limitMs, timeoutError: () => late }
    const { status, body: incoming } = await sendOutbound(new URL(url), options)
    const response = new Uint8Array(await readBody(incoming, maxResponseBytes, () => tooLarge))
    if (status === 200) return { ok: true, response }
    const retryAfterMs = Math.min(retryAfterOf(incoming.headers, Date.now()) ?? 0, maxRetryMs)
    return { ok: false, message: `did not come: status ${status}`, retryAfterMs }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (error === late || error === tooLarge) return { ok: false, message }
    // The responder address in a certificate may be an invalid URL.
    return { ok: false, message: `did not come: ${error instanceof TypeError ? message : (code ?? message)}` }
  }
}
