/** From a JSON pointer of the document to names that people know and to the page where the field is edited. Pure. */
import { features } from '../../features/installed.ts'
import { policyHref } from './sites.ts'
import type { AnyDocument } from '../../../../node/api/contract/types.ts'
import { pathKey } from '../../../../node/config/values/site-path.ts'

export interface Place {
  /** The path, with names in place of indexes: `pools/web/members/b/port`. */
  readonly label: string
  /** Empty: no page edits it. */
  readonly href: string
}

/** The page that edits each top-level section. */
const corePlaces: Readonly<Record<string, string>> = {
  accessLists: '/listeners',
  alarms: '/alarms',
  sites: '/sites',
  discovery: '/pools',
  console: '/nodes',
  provider: '/users',
  failover: '/vips',
}

export function placeOf(pointer: string, document: AnyDocument | undefined): Place {
  const keys = pointer
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'))
  const names: string[] = []
  let value: unknown = document
  for (const key of keys) {
    value = typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[key] : undefined
    const name = typeof value === 'object' && value !== null ? (value as Record<string, unknown>)['name'] : undefined
    names.push(typeof name === 'string' && name !== '' ? name : key)
  }
  const [part = '', name] = names
  const site = part === 'sites' ? document?.sites?.[Number(keys[1])] : undefined
  if (site !== undefined) {
    const entry = keys[2] === 'paths' ? site.paths?.[Number(keys[3])] : undefined
    const path = entry && pathKey(entry).slice(1)
    return { label: (path ? names.with(3, path) : names).join('/'), href: policyHref(site) }
  }
  // The thresholds of pools and listeners are edited on the Alarms page too.
  const section = keys[2] === 'alarms' ? 'alarms' : part
  const href = [corePlaces, ...features.map(({ places }) => places)].find((places) => places?.[section])?.[section]
  if (href !== undefined) return { label: names.join('/'), href }
  const editable = part === 'pools' || part === 'listeners' || part === 'vips'
  return {
    label: names.join('/') || '/',
    href: !editable ? '' : name === undefined ? `/${part}` : `/${part}/${encodeURIComponent(name)}`,
  }
}
