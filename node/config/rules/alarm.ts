/** Validates alarm destinations, beyond what the schema checks. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument } from '../schema/document.ts'
import { claimName } from './unique-names.ts'

export function checkAlarms({ alarms }: ExpandedDocument, out: ProblemList): void {
  if (alarms === undefined) return
  const seen = new Map<string, string>()
  for (const kind of ['webhooks', 'mail', 'syslog'] as const) {
    for (const [index, { name }] of alarms[kind].entries()) {
      const field = `/alarms/${kind}/${index}`
      claimName(seen, name, field, out)
    }
  }
  for (const [index, { url, authority, format, routingKey, heartbeatInterval }] of alarms.webhooks.entries()) {
    if (format === 'pagerduty' && routingKey === undefined)
      out.add(`/alarms/webhooks/${index}/routingKey`, rulesMessages.routingKeyMissing())
    if (format !== 'pagerduty' && routingKey !== undefined)
      out.add(`/alarms/webhooks/${index}/routingKey`, rulesMessages.routingKeyUnused())
    if (heartbeatInterval !== undefined && (format === 'pagerduty' || format === 'alertmanager'))
      out.add(`/alarms/webhooks/${index}/heartbeatInterval`, rulesMessages.heartbeatOpensIncident({ format }))
    const port = Number(/^https?:\/\/(?:[^/[\]]*|\[[^\]]*\]):([0-9]+)(?:\/|$)/.exec(url)?.[1] ?? 1)
    if (port < 1 || port > 65535) out.add(`/alarms/webhooks/${index}/url`, rulesMessages.webhookPort({ port }))
    if (authority !== undefined && url.startsWith('http:'))
      out.add(`/alarms/webhooks/${index}/authority`, rulesMessages.httpHasNoCertificate())
  }
  for (const [index, { transport, framing }] of alarms.syslog.entries())
    if (framing !== undefined && transport === 'udp')
      out.add(`/alarms/syslog/${index}/framing`, rulesMessages.framingUnused())
  for (const [index, { to, user, password, oauth, security }] of alarms.mail.entries()) {
    const field = `/alarms/mail/${index}`
    if (to.length === 0) out.add(`${field}/to`, rulesMessages.noRecipients())
    if (oauth !== undefined) {
      if (user === undefined) out.add(`${field}/user`, rulesMessages.oauthNeedsUser())
      if (password !== undefined) out.add(`${field}/password`, rulesMessages.oauthWithPassword())
      if ((URL.parse(oauth.tokenUrl)?.port ?? '0') === '0')
        out.add(`${field}/oauth/tokenUrl`, rulesMessages.invalidTokenUrl())
    } else if ((user === undefined) !== (password === undefined))
      out.add(`${field}/${user === undefined ? 'user' : 'password'}`, rulesMessages.userAndPassword())
    if (user !== undefined && security === 'none') out.add(`${field}/security`, rulesMessages.passwordNeedsTls())
  }
}
