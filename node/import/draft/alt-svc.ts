/** The Alt-Svc headers with which HAProxy and nginx configurations advertise HTTP/3 (RFC 7838). Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Draft, Source } from './draft.ts'

/**
 * Reports a response header that only advertises HTTP/3 on the listener's own port. A listener with `http3` sends it by
 * itself while it serves HTTP/3; on any other listener it would send clients to a closed port.
 * @returns false: it is another header, or names another host, port or protocol
 */
export function dropsAltSvc(
  header: { readonly name: string; readonly value: string },
  listener: { readonly port: number; readonly http3: boolean },
  source: Source,
  draft: Draft,
): boolean {
  if (header.name.toLowerCase() !== 'alt-svc') return false
  // Quoted parameters, such as the `v="46,43"` of old configurations, may contain commas.
  const services = header.value.replace(/\bv="[^"]*"/g, '').split(',')
  const ports = services.map(
    (service) => /^(?:h3(?:-\w+)?|quic)="?:(\d+|\$\{port\})"? ?(?:;|$)/.exec(service.trim())?.[1],
  )
  if (!ports.every((port) => port === '${port}' || port === String(listener.port))) return false
  if (listener.http3) draft.note('needless', source, importsMessages.altSvcAutomatic())
  else draft.note('skipped', source, importsMessages.altSvcWithoutHttp3())
  return true
}
