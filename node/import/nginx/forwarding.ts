/** X-Forwarded-For and X-Forwarded-Proto. nginx sets them for each location, Haechi for a whole listener. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Part } from '../draft/draft.ts'
import type { Context, Forwarding } from './context.ts'

/** Whether a value is the incoming X-Forwarded-Proto, or a `map` that only gives it a default. */
function isIncomingScheme(value: string, { tables }: Context): boolean {
  const incoming = '$http_x_forwarded_proto'
  const variable = /^\$\{(?:listener__)?(\w+)\}$/.exec(value)?.[1] ?? ''
  const { args = [], block = [] } = tables.get(variable) ?? {}
  if (args[0] !== incoming) return `$${variable}` === incoming
  const results = new Map(block.map(({ name, args: [result] }) => [name, result]))
  const resultFor = (key: string): string | undefined => results.get(key) ?? results.get('default')
  return resultFor('') === '$scheme' && [incoming, 'https'].includes(resultFor('https') ?? '')
}

/** What a `proxy_set_header` does to one of the two headers. @param name in lower case @param value expanded */
export function forwardingOf(name: string, value: string, context: Context): Forwarding {
  if (name === 'x-forwarded-for') {
    if (value === '${proxy_add_x_forwarded_for}') return 'appended-address'
    if (value === '${http_x_forwarded_for}') return 'incoming-address'
    return value === '${remote_addr}' ? 'replaced' : 'other-address'
  }
  if (value === (context.secure ? 'https' : 'http')) return 'replaced'
  if (value === 'https') return 'fixed-https'
  return isIncomingScheme(value, context) ? 'incoming-scheme' : 'other-scheme'
}

/** The `forwardedHeaders` of a listener: `append` only if no location keeps a client's value from its members. */
export function forwardedHeadersOf({ forwarding, clientAddress, draft }: Context): Part {
  const replaces = forwarding.some(([, use]) => use === 'replaced' || use.startsWith('other-'))
  // `clientAddress` already takes the address and the scheme from the trusted proxies.
  const hasTrustedProxies = clientAddress !== undefined
  const appends = forwarding.length > 0 && !replaces && !hasTrustedProxies
  for (const [line, use] of forwarding) {
    if (use === 'replaced') continue
    if (use === 'other-address') draft.note('skipped', line, nginxMessages.forwardedFor())
    else if (use.endsWith('-address') && !appends) draft.note('differs', line, importsMessages.forwardedForReplaced())
    else if (use === 'incoming-address') draft.note('differs', line, nginxMessages.forwardedForAppended())
    else if (use === 'other-scheme' || !(appends || hasTrustedProxies))
      draft.note('skipped', line, nginxMessages.forwardedProto())
    else if (use === 'fixed-https') draft.note('differs', line, nginxMessages.forwardedProtoFromProxy())
  }
  return appends ? { forwardedHeaders: 'append' } : {}
}
