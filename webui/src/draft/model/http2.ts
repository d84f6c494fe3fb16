/** A listener's HTTP/2 settings in a draft. Defaults are omitted. Pure. */
import type { Listener } from '../../../../node/api/contract/types.ts'
import { withOptional } from './operations.ts'
import { impliedAt } from './metadata.ts'

type Http2 = NonNullable<Listener['http2']>

export const defaultStreams = impliedAt('/listeners/[]/http2/maxConcurrentStreams')

/** Whether clients of an http or https listener can use HTTP/2. */
export function acceptsHttp2({ protocol, http2, tls }: Listener): boolean {
  if (protocol !== 'https') return http2?.cleartext === true
  return http2?.enabled ?? tls?.alpn.includes('http/1.1') !== true
}

/** @param value undefined: the field is left out, and so is an empty `http2` */
export function withHttp2Field<K extends keyof Http2>(
  listener: Listener,
  field: K,
  value: Http2[K] | undefined,
): Listener {
  const http2 = withOptional<Http2, K>(listener.http2 ?? {}, field, value)
  return withOptional(listener, 'http2', Object.keys(http2).length === 0 ? undefined : http2)
}

/** Turns HTTP/2 on or off. `tls.alpn` of an https listener is cleared, because it could turn HTTP/2 off too. */
export function withHttp2(listener: Listener, isOn: boolean): Listener {
  const { protocol, tls } = listener
  if (protocol !== 'https') {
    return withHttp2Field(withHttp2Field(listener, 'enabled', undefined), 'cleartext', isOn || undefined)
  }
  const next = withHttp2Field(withHttp2Field(listener, 'cleartext', undefined), 'enabled', isOn ? undefined : false)
  return tls === undefined ? next : { ...next, tls: { ...tls, alpn: [] } }
}
