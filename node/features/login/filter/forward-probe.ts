/**
 * A client may be able to make its own subrequest fail or time out. A probe, which has only the host of that request,
 * tells whether the service fails for everybody.
 */
import { durationMs } from '../../../config/values/duration.ts'
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { Head, maxFields } from '../../../traffic/proxy/http/message/head.ts'
import { Subrequest } from '../../../traffic/proxy/http/subrequest.ts'
import { usesHttps } from './browser.ts'
import { ForwardCounter, forwardFaults, type ForwardPlan } from './channel.ts'

export function recordFault({ counters }: ForwardPlan, cause: string): void {
  const fault = forwardFaults.indexOf(cause) + 1
  if (fault > 0) Atomics.store(counters, ForwardCounter.lastFault, fault)
}

/** The service allows a probe when the budget does, and only after a second without any verdict. */
export function probeIfAllowed(
  context: FilterContext,
  provider: ForwardPlan,
  { client }: FilterExchange,
  failed: Head,
): void {
  const { counters } = provider
  if (Atomics.exchange(counters, ForwardCounter.mayProbe, 0) === 0) return
  const host = failed.buffer.toString('latin1', failed.hostStart, failed.hostEnd)
  const scheme = usesHttps(failed, client) ? 'https' : 'http'
  const original = ['X-Original-Method: GET', 'X-Original-URI: /', `X-Original-URL: ${scheme}://${host}/`]
  const lines = [
    `GET ${provider.path} HTTP/1.1`,
    `Host: ${provider.host ?? host}`,
    `X-Forwarded-Proto: ${scheme}`,
    'X-Forwarded-Method: GET',
    `X-Forwarded-Host: ${host}`,
    'X-Forwarded-Uri: /',
    ...(provider.originalHeaders === true ? original : []),
  ]
  const bytes = Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1')
  const request = new Head()
  const pool = context.listener.pools.named(provider.pool)
  if (pool === undefined || request.parseRequest(bytes, 0, bytes.length, maxFields) !== 0) return
  const probe = new Subrequest(context, client, {
    onHead({ status }) {
      if (status >= 500) Atomics.store(counters, ForwardCounter.lastFault, status)
    },
    onEnd: (code) => recordFault(provider, code),
  })
  recordFault(provider, probe.send(pool, request, { timeoutMs: durationMs(provider.authTimeout) }))
}
