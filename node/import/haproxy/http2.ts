/** `alpn`, `no-alpn` and `proto` of HAProxy as the HTTP/2 settings of listeners and pools. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { given, type Draft, type Part } from '../draft/draft.ts'
import type { Line } from './lines.ts'
import { noteUnsupported, type Scope, type Proto, type Bind } from './model.ts'

/** @returns undefined after a note */
export function protoOf(name: string, line: Line, draft: Draft): Proto | undefined {
  return name === 'h1' || name === 'h2' ? name : void noteUnsupported(draft, line, ['proto', name].join(' '))
}

/** The `protocol` of a pool; undefined: HTTP/1.1. @param alpn what a server with TLS is offered */
export function memberProtocolOf(proto: Proto | undefined, alpn: readonly string[]): 'http2' | 'auto' | undefined {
  if (proto !== undefined) return proto === 'h2' ? 'http2' : undefined
  if (!alpn.includes('h2')) return undefined
  return alpn.includes('http/1.1') ? 'auto' : 'http2'
}

/** The `http2` of an HTTP listener. @param hasHttp2Members one of its backends uses HTTP/2 */
export function listenerHttp2Of({ bind, frontend, globals, draft }: Scope, hasHttp2Members: boolean): Part | undefined {
  const limit = given({ maxConcurrentStreams: globals.maxConcurrentStreams })
  if (bind.proto === 'h2') draft.note('differs', bind.source, haproxyMessages.acceptsHttp1())
  if (bind.tls !== undefined) {
    if (!offersHttp2(bind, draft)) return { enabled: false }
    return Object.keys(limit).length === 0 ? undefined : limit
  }
  // HAProxy detects HTTP/2 on every cleartext bind. Keep that where clients probably depend on it, as with gRPC.
  const detects = bind.proto === undefined && frontend.detectsHttp2 && hasHttp2Members
  return bind.proto === 'h2' || detects ? { cleartext: true, ...limit } : undefined
}

function offersHttp2({ proto, tls, source }: Bind, draft: Draft): boolean {
  const alpn = tls?.['alpn'] as readonly string[] | undefined
  if (proto !== undefined || alpn === undefined) return proto !== 'h1'
  if (alpn.includes('h2') && alpn.slice(0, alpn.indexOf('h2')).includes('http/1.1')) {
    draft.note('differs', source, haproxyMessages.prefersHttp2())
  }
  return alpn.includes('h2')
}
