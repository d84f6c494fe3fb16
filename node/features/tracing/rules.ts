/** What the export of traces must fulfil beyond its shape. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { isLoopback } from '../../config/values/address.ts'
import { coded } from '../../../messages/message.ts'
import { tracingMessages } from './messages/en.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'

/** The exporter writes these itself, or they would change the framing of its requests. */
const reservedHeaders = /^(content-(type|length|encoding)|accept-encoding|transfer-encoding|connection|upgrade|expect)$/

export const tracingRules: FeatureRules = { check: checkTracing, warnings: cleartextHeaders }

function cleartextHeaders({ tracing }: ExpandedDocument): Problem[] {
  const url = URL.parse(tracing?.endpoint ?? '')
  if (!tracing?.headers?.length || url?.protocol !== 'http:' || isLoopback(url.hostname.replaceAll(/[[\]]/g, '')))
    return []
  return [{ field: '/tracing/headers', ...coded('message', tracingMessages.cleartextHeaders()) }]
}

function checkTracing({ tracing }: ExpandedDocument, out: ProblemList): void {
  if (tracing === undefined) return
  const url = URL.parse(tracing.endpoint)
  if (url === null || url.port === '0') out.add('/tracing/endpoint', rulesMessages.invalidHostOrPort())
  for (const field of ['authority', 'certificate'] as const) {
    if (tracing[field] !== undefined && url?.protocol === 'http:')
      out.add(`/tracing/${field}`, rulesMessages.httpHasNoCertificate())
  }
  const seen = new Map<string, string>()
  for (const [index, { name }] of (tracing.headers ?? []).entries()) {
    const field = `/tracing/headers/${index}`
    const first = seen.get(name.toLowerCase())
    if (reservedHeaders.test(name.toLowerCase())) out.add(`${field}/name`, tracingMessages.headerReserved({ name }))
    else if (first === undefined) seen.set(name.toLowerCase(), field)
    else out.add(`${field}/name`, rulesMessages.nameTaken({ name, field: first }))
  }
}
