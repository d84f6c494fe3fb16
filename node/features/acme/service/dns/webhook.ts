/** Asks an HTTP endpoint to add or remove a TXT value. README.md describes the request. */
import { signatureOf, withoutSecrets } from '../../../../base/http-client/webhook.ts'
import { acmeProtocolMessages } from '../../messages/protocol-en.ts'
import { about } from '../../../../../messages/en/common.ts'
import { retryAfterOf } from '../../../../observe/budget/outcome.ts'
import { quoted, send } from '../protocol/http.ts'
import { txtTtlSeconds } from './message.ts'
import type { DnsNetwork, DnsResult, TxtRecord, WebhookSettings } from './types.ts'

/** A longer pause could let a short-lived certificate expire. */
const maxRetryAfterMs = 3600_000

export async function callWebhook(
  { url: text, secret, authorities }: WebhookSettings,
  action: 'add' | 'remove',
  { name, value }: TxtRecord,
  network: DnsNetwork,
): Promise<DnsResult> {
  const url = URL.parse(text)
  if (url === null) return { ok: false, reason: acmeProtocolMessages.invalidUrl() }
  const body = JSON.stringify({ action, name, type: 'TXT', value, ttl: txtTtlSeconds })
  const headers = {
    'content-type': 'application/json',
    ...(secret === undefined ? {} : { 'x-haechi-signature': signatureOf(body, secret, Date.now()) }),
  }
  const response = await send({ method: 'POST', url, headers, body }, { ...network, authorities })
  if (!response.ok) return response
  if (response.status >= 200 && response.status <= 299) return { ok: true }
  const status = acmeProtocolMessages.webhookStatus({ status: response.status })
  const detail = quoted(withoutSecrets(response.body, url, secret ?? '', url.password))
  const reason = detail === '' ? status : about(status, detail)
  if (response.status === 401) return { ok: false, reason, refused: 'credential' }
  return { ok: false, reason, retryAfterMs: Math.min(retryAfterOf(response.headers, Date.now()) ?? 0, maxRetryAfterMs) }
}
