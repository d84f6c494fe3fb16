/** The canonical form of a map's keys, which follows from the variables that the map looks up. Pure. */
import { canonicalPath } from './path.ts'

/** `url`: a host followed by a path. `text` is compared as it is. */
export type KeyForm = 'host' | 'path' | 'url' | 'address' | 'text'

const forms = new Map<string, KeyForm>([
  ['$host', 'host'],
  ['$tls_server_name', 'host'],
  ['$path', 'path'],
  ['$host$path', 'url'],
  ['$client_ip', 'address'],
  ['$server_ip', 'address'],
])

/** @param template the map's `key` */
export function keyFormOf(template = ''): KeyForm {
  return forms.get(template.replaceAll(/\$\{(\w+)\}/g, '$$$1')) ?? 'text'
}

/** @param kind which part of a key `text` is */
export function canonicalKey(text: string, form: KeyForm, kind: 'exact' | 'prefix' | 'suffix' = 'exact'): string {
  if (form === 'text') return text
  if (form === 'address')
    return kind === 'exact' && /^[\da-f]*:[\da-f:]+$/i.test(text)
      ? (parseHost(`[${text}]`)?.slice(1, -1) ?? text)
      : text
  const slash = text.indexOf('/')
  if (form === 'path' || (form === 'url' && kind === 'suffix' && slash < 0)) return canonicalPath(text)
  if (form === 'url' && slash >= 0) return canonicalKey(text.slice(0, slash), 'host') + canonicalPath(text.slice(slash))
  const host = (/\P{ASCII}/u.test(text) ? parseHost(text) : undefined) ?? text.toLowerCase()
  return kind === 'prefix' ? host : host.replace(/(?<=.)\.$/, '')
}

const parseHost = (text: string): string | undefined => URL.parse(`http://${text}`)?.host
