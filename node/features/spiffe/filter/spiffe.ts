/** Admits clients by the SPIFFE id of their certificate, and passes the id to members. */
import type { Message } from '../../../../messages/message.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { guardContextOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { removeTrailers } from '../../../traffic/proxy/filters/core/trailers.ts'
import { Verdict, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { ascii, headerNameMatches } from '../../../traffic/proxy/http/message/bytes.ts'
import { fieldStride } from '../../../traffic/proxy/http/message/head.ts'
import type { ConnectionFilter } from '../../../traffic/proxy/runtime/connection-filter.ts'
import { clientSvidOf, type ClientSvid } from '../../../traffic/proxy/transport/client-svid.ts'
import { matchesSpiffeId, trustDomainOf } from '../../../base/x509/spiffe-id.ts'
import { normalName } from '../plan.ts'
import { spiffeMessages } from '../messages/en.ts'
import type { GuardFilterFactory } from '../../../traffic/proxy/filters/core/layers.ts'
import { authoritiesOf, needsOf } from '../../../config/sites/site-needs.ts'
import { hostAuthorities } from '../../../traffic/proxy/tls/client-certificate.ts'
import type { TlsFacts } from '../../../traffic/proxy/transport/transport.ts'
import { layerOf } from '../../../config/filters/resolve.ts'
import { spiffeGuard } from '../guard.ts'

/** It must follow `access`, which refuses a connection that the CA of another host has verified. */
export const spiffe: GuardFilterFactory<'spiffe'> = (context, guard) => {
  const { allow = [], header } = guard.settings
  const rule = ruleOf(context, 'spiffe', ['allow'])
  const name = header === undefined ? undefined : { written: ascii(header), lower: ascii(header.toLowerCase()) }
  const { policy } = context
  const layer = layerOf(guard)
  const decide = spiffeGuard.prepare(guard, guardContextOf(context, guard))
  // An exception can lift a site's `access` and keep its `spiffe`. Undefined stands for the listener's CA.
  const authority = layer && authoritiesOf(layer.site)[0]
  // An unrelated listener also trusts the roots of other trust domains, which must not vouch for the site's ids.
  const { trustDomains = [], authority: ofListener } = context.listener.plan.tls ?? {}
  const domain = trustDomains.find(([one]) => one === (authority ?? ofListener))?.[1]
  const isOwnDomain = allow.every((pattern) => trustDomainOf(pattern) === domain)
  const svidOf = (tls: TlsFacts | undefined): ClientSvid | undefined => {
    const hasOtherAuthority = layer !== undefined && (!isOwnDomain || (tls && hostAuthorities.get(tls)) !== authority)
    return hasOtherAuthority ? undefined : clientSvidOf(tls)
  }
  return {
    rules: [rule],
    checkClient({ client }) {
      const id = svidOf(client.connection.tls)?.id
      return id !== undefined && matchesSpiffeId(allow, id) ? '' : 'spiffe-denied'
    },
    onRequestHead(exchange, head) {
      if (decide(exchange.client) === 'admit') return Verdict.continue
      const svid = svidOf(exchange.client.connection.tls)
      if (svid?.id === undefined || !matchesSpiffeId(allow, svid.id)) {
        exchange.trail.explain(rule, () => refusalOf(svid))
        exchange.fail('spiffe-denied')
        return Verdict.replied
      }
      if (name === undefined) return Verdict.continue
      if (exchange.reroutes > 0 || policy !== undefined) head.removeAdded(name.lower)
      head.add(name.written, svid.idBytes)
      return Verdict.continue
    },
  }
}

function refusalOf(svid: ClientSvid | undefined): Message {
  if (svid === undefined) return spiffeMessages.noCertificate()
  return svid.id === undefined
    ? spiffeMessages.notAnSvid({ fault: svid.fault })
    : spiffeMessages.notAllowed({ id: svid.id })
}

/**
 * Removes a client's copies of the id headers on every route of the listener. The verified id is in the overlay of the
 * head, which neither this filter nor a `Connection` header affects.
 */
export const spiffeHeaders: FilterFactory = ({ listener, policy }) => {
  const ofSites = policy?.layers.flatMap(({ site }) => needsOf(site).spiffeHeaders.map(normalName)) ?? []
  const names = [...new Set([...listener.plan.spiffeHeaders, ...ofSites])].map(ascii)
  if (names.length === 0) return undefined
  return {
    onRequestHead(_exchange, head) {
      const { buffer, fields, count } = head
      for (const name of names)
        for (let i = 0; i < count; i++)
          if (headerNameMatches(buffer, fields[i * fieldStride]!, fields[i * fieldStride + 1]!, name)) head.remove(i)
      return Verdict.continue
    },
    requestBody: removeTrailers(names),
  }
}

export const spiffeSessions: ConnectionFilter = {
  checkSession({ settings: { spiffe: settings } }, tls) {
    if (settings === undefined || settings.enabled === false) return ''
    const id = clientSvidOf(tls)?.id
    return id !== undefined && matchesSpiffeId(settings.allow ?? [], id) ? '' : 'spiffe-denied'
  },
}
