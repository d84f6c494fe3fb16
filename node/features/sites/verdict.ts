/** Judges what the test requests to a site have found. */
import type { X509Certificate } from 'node:crypto'
import { coded, type Message, messageAt } from '../../../messages/message.ts'
import { certificateCovers } from '../../config/values/host-patterns.ts'
import { day, hostNamesOf } from '../../traffic/certificates/facts.ts'
import type { Listener } from '../../config/schema/document.ts'
import type { ManagedCertificate } from '../acme/exports.ts'
import type { SiteCheck } from './api-schemas.ts'
import { siteMessages } from './messages/en.ts'

/** The outcome of one request. `status`, `error` and `member` are those of `POST /try/request`. */
export interface Trial {
  readonly url: string
  readonly listener: Listener
  readonly status: number
  readonly error: string
  readonly member: string
  readonly durationMs: number
  /** The absolute target of a redirect. */
  readonly location?: string | undefined
  readonly setsCookie?: boolean
  readonly certificate?: X509Certificate | undefined
  readonly isTrusted?: boolean
  /** The certificate came without that of its issuer, which is no public root CA. */
  readonly lacksIssuer?: boolean
}

export type Verdict = readonly [state: SiteCheck['state'], detail: Message]

export const checkOf = (name: SiteCheck['name'], verdict: Verdict | undefined): SiteCheck[] =>
  verdict === undefined ? [] : [{ name, state: verdict[0], ...coded('detail', verdict[1]) }]

export const worstState = (checks: readonly SiteCheck[]): SiteCheck['state'] =>
  (['failed', 'pending', 'warning'] as const).find((state) => checks.some((check) => check.state === state)) ?? 'ok'

/** `awaited`: the host's managed certificate, if it has not been issued. Undefined: no certificate was seen. */
export function judgeCertificate(
  { certificate, isTrusted, lacksIssuer }: Trial,
  host: string,
  awaited: ManagedCertificate | undefined,
  nowEpochMs: number,
): Verdict | undefined {
  if (awaited?.state === 'failed')
    return ['failed', siteMessages.certificateFailed({ name: awaited.name, cause: messageAt(awaited, 'lastError') })]
  if (awaited !== undefined) return ['pending', siteMessages.certificatePending({ name: awaited.name })]
  if (certificate === undefined) return undefined
  const names = hostNamesOf(certificate)
  if (!certificateCovers(names, host))
    return ['failed', siteMessages.certificateWrong({ host, names: [...names].slice(0, 5) })]
  const [fromMs, untilMs] = [certificate.validFromDate.getTime(), certificate.validToDate.getTime()]
  const until = day(untilMs)
  if (nowEpochMs < fromMs || nowEpochMs > untilMs)
    return ['failed', siteMessages.certificateOutdated({ from: day(fromMs), until })]
  const issuer = /^CN=(.*)$/m.exec(certificate.issuer)?.[1] ?? String(certificate.issuer).replaceAll('\n', ', ')
  if (lacksIssuer === true) return ['warning', siteMessages.certificateIncomplete({ issuer })]
  return isTrusted === true
    ? ['ok', siteMessages.certificateOk({ issuer, until })]
    : ['warning', siteMessages.certificateUntrusted({ issuer, until })]
}

/** `pools`: those of the site. `down`: one of its servers that fails the health check. */
export function judgeResponse(
  trial: Trial,
  pools: readonly string[],
  down?: { readonly server: string; readonly cause: Message | string },
): Verdict {
  const { url, status, error, member } = trial
  if (status === 0) return judgeSilence(trial)
  if (error === 'maintenance') return ['warning', siteMessages.inMaintenance({ status })]
  if (trial.location === url)
    return [trial.setsCookie === true ? 'warning' : 'failed', siteMessages.redirectLoop({ url })]
  const state = status >= 500 ? 'failed' : status >= 400 ? 'warning' : 'ok'
  if (down !== undefined) return [state, siteMessages.serverDown({ status, error, ...down })]
  if (error !== '') return [state, siteMessages.localError({ status, error })]
  if (member === '')
    return [state === 'ok' && pools.length > 0 ? 'warning' : state, siteMessages.localReply({ status })]
  if (pools.length > 0 && !pools.includes(member.split('/')[0]!)) return ['failed', siteMessages.otherPool({ member })]
  return [state, siteMessages.responded({ member, status, ms: trial.durationMs })]
}

export function judgeRedirect(trial: Trial, url: string): Verdict {
  const { url: from, status, location } = trial
  if (status === 0) return judgeSilence(trial)
  return location === url
    ? ['ok', siteMessages.redirectOk({ from })]
    : ['warning', siteMessages.redirectWrong({ from, status, url })]
}

function judgeSilence({ error, listener }: Trial): Verdict {
  const port = String(listener.port)
  if (error === 'refused') return ['failed', siteMessages.refused({ port })]
  if (error === 'unreachable' || error === 'no-connection') return ['failed', siteMessages.unreachable({ port })]
  if (listener.tls?.clientAuth.mode === 'required' || listener.proxyProtocol === 'accept')
    return ['warning', siteMessages.notTestable({ name: listener.name })]
  return ['failed', error === 'no-answer' ? siteMessages.timedOut({ port }) : siteMessages.closed({ port })]
}
