/**
 * Simple checks of a draft while the user types, for immediate feedback in their language. The node validates
 * everything again. `field` is a JSON pointer, as in the node's own problems. Pure.
 */
import type { ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { patterns, type FieldMetadata } from '../../../../node/config/field-metadata.ts'
import { propertiesOf } from './metadata.ts'
import { featureReferences } from './references.ts'
import { placeFieldsOf, placeNamesOf, placesOf } from '../../../../node/config/values/listener-address.ts'

export type CheckCode =
  | 'required'
  | 'name'
  | 'duplicateName'
  | 'address'
  | 'addressOrName'
  | 'addressAndPortTaken'
  | 'duration'
  | 'durationRange'
  | 'integer'
  | 'path'
  | 'host'
  | 'status'
  | 'unknownPool'
  | 'unknownVip'
  | 'noPlace'
  | 'twoPlaces'
  | 'tcpNeedsPool'
  | 'duplicateAddress'
  | 'fieldOrCookie'
export interface FailedCheck {
  readonly field: string
  readonly code: CheckCode
  readonly value?: string
  readonly min?: number | string
  readonly max?: number | string
}

const expressions = {
  name: new RegExp(patterns.name),
  duration: new RegExp(patterns.duration),
  path: new RegExp(patterns.path),
  status: new RegExp(patterns.status),
}
const hostPattern = /^(?:(\*\.)?[\p{L}\p{N}_]([\p{L}\p{M}\p{N}._-]{0,251}[\p{L}\p{M}\p{N}_])?\.?|\[[0-9A-Fa-f:]+\])$/u
const fieldOrCookiePattern = /^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,128}$/

export const isName = (text: string): boolean => expressions.name.test(text)
export const isDuration = (text: unknown): boolean => typeof text === 'string' && expressions.duration.test(text)

/** IPv4 dotted quad without leading zeroes, or IPv6 without zone. */
export function isAddress(text: string): boolean {
  return isIpv4(text) || isIpv6(text)
}
/** An IP address or a DNS name, as a member may have. */
export function isHost(text: string): boolean {
  const labels = text.replace(/\.$/, '').split('.')
  const isDnsName = labels.every((label) => /^\w([\w-]{0,61}\w)?$/.test(label)) && !/^\d+$/.test(labels.at(-1)!)
  return isAddress(text) || (isDnsName && text.length <= 253)
}
export function isMemberAddress(text: string): boolean {
  return isHost(text) || /^unix:\/[!-~]{1,106}$/.test(text)
}
function isIpv4(text: string): boolean {
  const parts = text.split('.')
  return parts.length === 4 && parts.every((part) => /^(0|[1-9][0-9]{0,2})$/.test(part) && Number(part) <= 255)
}
function isIpv6(text: string): boolean {
  if (!text.includes(':')) return false
  const halves = text.split('::')
  if (halves.length > 2) return false
  const groups = halves.flatMap((half) => (half === '' ? [] : half.split(':')))
  const last = groups.at(-1)
  let count = groups.length
  if (last !== undefined && last.includes('.')) {
    if (!isIpv4(last)) return false
    groups.pop()
    count++
  }
  return groups.every((group) => /^[0-9a-fA-F]{1,4}$/.test(group)) && (halves.length === 2 ? count < 8 : count === 8)
}

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 }
const durationMs = (text: string): number => Number.parseInt(text) * unitMs[text.replace(/^\d+/, '')]!

type Fault = Omit<FailedCheck, 'field'>

/** What is wrong with one value according to its metadata. An emptied number field is null. */
function faultOf({ type, min = 0, max = Number.MAX_SAFE_INTEGER }: FieldMetadata, value: unknown): Fault | undefined {
  if (type === 'integer') {
    if (typeof value !== 'number') return { code: 'required' }
    const fits = Number.isInteger(value) && value >= Number(min) && value <= Number(max)
    return fits ? undefined : { code: 'integer', min, max }
  }
  const text = String(value)
  switch (type) {
    case 'duration': {
      if (!isDuration(value)) return { code: 'duration' }
      const ms = durationMs(text)
      const fits = ms >= durationMs(String(min)) && ms <= durationMs(String(max))
      return fits ? undefined : { code: 'durationRange', min, max }
    }
    case 'path':
      // The node percent-encodes what is not ASCII.
      return expressions.path.test(text.replace(/[^\p{ASCII}\p{Z}\p{C}]/gu, '%'))
        ? undefined
        : { code: type, value: text }
    case 'status':
      return expressions[type].test(text) ? undefined : { code: type, value: text }
    case 'name':
    case 'address':
    case 'addressOrName': {
      const fits = { name: isName, address: isAddress, addressOrName: isMemberAddress }[type](text)
      return fits ? undefined : { code: text === '' ? 'required' : type }
    }
    default:
      return undefined
  }
}

/** Objects without a finding, each with its schema path. An edit keeps the objects that it does not change. */
const validAt = new WeakMap<object, string>()

/** Checks type and range of each field below `value`, which is at `path` in the schema and `pointer` in the draft. */
function checkFields(path: string, pointer: string, value: object, found: FailedCheck[]): void {
  if (validAt.get(value) === path) return
  const countBefore = found.length
  for (const property of propertiesOf(path)) {
    // Only the node checks free text, of which an access list can have 150,000 entries.
    if (property.type === 'text') continue
    const keys = property.name === '[]' ? Object.keys(value) : [property.name]
    for (const key of keys) {
      const child = (value as Readonly<Record<string, unknown>>)[key]
      if (child === undefined) continue
      const fault = faultOf(property, child)
      if (fault !== undefined) found.push({ field: `${pointer}/${key}`, ...fault })
      else if (typeof child === 'object' && child !== null)
        checkFields(property.path, `${pointer}/${key}`, child, found)
    }
  }
  if (found.length === countBefore) validAt.set(value, path)
}

/** At most one finding for each field. */
export function check(document: ExpandedDocument): FailedCheck[] {
  const found = checkRelations(document)
  checkFields('', '', document, found)
  const seen = new Set<string>()
  return found.filter(({ field }) => !seen.has(field) && seen.add(field))
}

/** The checks that the metadata cannot express: references, duplicates, and rules that involve several fields. */
function checkRelations(document: ExpandedDocument): FailedCheck[] {
  const found: FailedCheck[] = []
  const add = (field: string, code: CheckCode, rest: Omit<Fault, 'code'> = {}) => found.push({ field, code, ...rest })
  const integer = (field: string, value: number | undefined, min: number, max: number) => {
    const fault = value === undefined ? undefined : faultOf({ type: 'integer', min, max }, value)
    if (fault !== undefined) found.push({ field, ...fault })
  }
  const names = (field: string, list: readonly { readonly name: string }[]) => {
    const seen = new Set<string>()
    list.forEach(({ name }, at) => {
      if (seen.has(name) && isName(name)) add(`${field}/${at}/name`, 'duplicateName', { value: name })
      seen.add(name)
    })
  }
  const token = (field: string, name = '') => {
    if (!fieldOrCookiePattern.test(name)) add(field, name === '' ? 'required' : 'fieldOrCookie')
  }
  const pools = new Set(document.pools.map((pool) => pool.name))
  const vips = new Set(document.vips.map((vip) => vip.name))
  const poolReference = (field: string, name: string | undefined) => {
    if (name !== undefined && !pools.has(name)) add(field, 'unknownPool', { value: name })
  }

  names('/vips', document.vips)
  const vipAddresses = new Set<string>()
  document.vips.forEach((vip, v) => {
    if (isAddress(vip.address) && vipAddresses.has(vip.address)) add(`/vips/${v}/address`, 'duplicateAddress')
    vipAddresses.add(vip.address)
    if (!vip.address.includes(':')) integer(`/vips/${v}/prefixLength`, vip.prefixLength, 8, 32)
  })

  names('/pools', document.pools)
  document.pools.forEach(({ members, hash, persistence, healthCheck }, p) => {
    const at = `/pools/${p}`
    names(`${at}/members`, members)
    const places = new Set<string>()
    members.forEach(({ address, port }, m) => {
      const place = `${address} ${port}`
      if (places.has(place) && isMemberAddress(address)) add(`${at}/members/${m}/address`, 'addressAndPortTaken')
      places.add(place)
    })
    if (hash?.on === 'header' || hash?.on === 'cookie') token(`${at}/hash/name`, hash.name)
    if (hash?.balanceFactor !== 0) integer(`${at}/hash/balanceFactor`, hash?.balanceFactor, 101, 10000)
    if (persistence !== undefined) {
      const { type, cookieName, header, cookie } = persistence
      if (type === 'app-cookie' || type === 'prefix-cookie' || cookieName !== undefined)
        token(`${at}/persistence/cookieName`, cookieName)
      if (type === 'header') token(`${at}/persistence/header`, header)
      if (!expressions.path.test(cookie.path)) add(`${at}/persistence/cookie/path`, 'path')
    }
    if (healthCheck.type === 'script' && !isName(healthCheck.script ?? ''))
      add(`${at}/healthCheck/script`, healthCheck.script === undefined ? 'required' : 'name')
  })

  for (const { pointer, name } of featureReferences(document, 'pools')) poolReference(pointer, name || undefined)

  names('/sites', document.sites ?? [])
  document.sites?.forEach(({ hosts, paths }, s) => {
    hosts.forEach((host, h) => hostPattern.test(host) || add(`/sites/${s}/hosts/${h}`, 'host', { value: host }))
    paths?.forEach(({ path }, p) => {
      if (!path.startsWith('/')) add(`/sites/${s}/paths/${p}/path`, path === '' ? 'required' : 'path', { value: path })
    })
  })

  names('/listeners', document.listeners)
  const bound = new Set<string>()
  document.listeners.forEach((listener, l) => {
    const at = `/listeners/${l}`
    const [places, fields] = [placesOf(listener), placeFieldsOf(listener)]
    if (places.length === 0) add(`${at}/${listener.vips === undefined ? 'vip' : 'vips'}`, 'noPlace')
    if (listener.vip !== undefined && listener.address !== undefined) add(`${at}/vip`, 'twoPlaces')
    else
      places.forEach(({ vip }, p) => {
        if (vip === '') add(`${at}/${fields[p]}`, 'required')
        else if (vip !== undefined && !vips.has(vip)) add(`${at}/${fields[p]}`, 'unknownVip', { value: vip })
      })
    integer(`${at}/portEnd`, listener.portEnd, listener.port, 65535)
    // UDP and TCP have ports of their own. A dns listener takes both.
    const transports = listener.protocol === 'dns' ? ['udp', 'tcp'] : [listener.protocol === 'udp' ? 'udp' : 'tcp']
    for (const transport of transports) {
      const sockets = placeNamesOf(listener).map((place) => `${transport} ${place} ${listener.port}`)
      if (sockets.some((socket) => bound.has(socket))) add(`${at}/port`, 'addressAndPortTaken')
      for (const socket of sockets) bound.add(socket)
    }
    poolReference(`${at}/pool`, listener.pool)
    if (
      (listener.protocol === 'tcp' || listener.protocol === 'udp') &&
      listener.pool === undefined &&
      listener.routes.length === 0
    )
      add(`${at}/pool`, 'tcpNeedsPool')
    names(`${at}/routes`, listener.routes)
    listener.routes.forEach((route, r) => {
      const here = `${at}/routes/${r}`
      route.hosts.forEach((host, h) => hostPattern.test(host) || add(`${here}/hosts/${h}`, 'host', { value: host }))
      if (route.pool === '') add(`${here}/pool`, 'required')
      else poolReference(`${here}/pool`, route.pool)
      route.pools?.forEach(({ pool }, p) => poolReference(`${here}/pools/${p}/pool`, pool))
      poolReference(`${here}/mirror/pool`, route.mirror?.pool)
    })
    if (listener.tls !== undefined) {
      const { certificates, clientAuth } = listener.tls
      if (certificates.length === 0) add(`${at}/tls/certificates`, 'required')
      if (clientAuth.mode !== 'none' && clientAuth.authority === undefined)
        add(`${at}/tls/clientAuth/authority`, 'required')
    }
  })
  return found
}
