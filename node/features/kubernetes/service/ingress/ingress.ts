/** Translates an Ingress into routes and pools. */
import { kubernetesMessages } from '../../messages/en.ts'
import { MessageError, type Message } from '../../../../../messages/message.ts'
import type { Pool, Route } from '../../../../config/schema/document.ts'
import { encodeNonAscii, encodeNonAsciiInPattern } from '../../../../config/values/path.ts'
import { compilePattern } from '../../../../config/values/pattern.ts'
import type { AnnotationReview } from './annotations.ts'
import { objectName, uniqueName } from '../model/names.ts'
import { keyOf, type Ingress, type IngressBackend, type Service } from '../model/objects.ts'
import { poolOf, type Draft, type Targets } from '../model/pools.ts'
import { protocolOfPort } from '../model/protocols.ts'
import type { Effects, Fields } from '../nginx/effects.ts'
import { roleName } from './roles.ts'
import { pathRegexStart, wildcardRegex } from './rule.ts'

/** All Ingresses share the routes of one listener, and one must not use them up. */
const maxRoutes = 256

export interface IngressObjects {
  readonly routes: readonly Draft[]
  readonly pools: readonly Draft[]
  /** Backends that cannot be used, whose routes respond with 503, and protocols that are not supported. */
  readonly warnings: readonly Message[]
}

/** What annotations change about the paths of an Ingress. */
export interface PathOptions {
  readonly isRegex: (host: string) => boolean
  /** Matches an ImplementationSpecific path. Left out: like a Prefix path. */
  readonly textPrefix?: (typed: string) => PathMatch
  readonly effects?: Required<Effects>
  /** The hosts whose path `/` passes TLS through. */
  readonly passthrough?: ReadonlySet<string>
  /** Why the Ingress cannot be served. */
  readonly error?: MessageError
}

const routePrefixes = new WeakMap<Ingress, string>()

/** What the names of an Ingress's routes start with. */
export function routePrefix(ingress: Ingress): string {
  return routePrefixes.getOrInsertComputed(ingress, () => `${uniqueName(keyOf(ingress).slice(0, 40), keyOf(ingress))}-`)
}

/** The `routePrefix` of the Ingress that a route comes from. */
export const routePrefixOf = ({ name }: Route): string => name.slice(0, name.lastIndexOf('-') + 1)

/**
 * @param services all Services, by key
 * @throws MessageError
 */
export function ingressObjects(
  ingress: Ingress,
  managedBy: string,
  services: Pick<ReadonlyMap<string, Service>, 'get'>,
  targets: Targets,
  annotations: Pick<AnnotationReview, 'protocol' | 'verification'>,
  { isRegex, textPrefix, effects, passthrough, error: refusal }: PathOptions,
): IngressObjects {
  if (refusal !== undefined) throw refusal
  const pools = new Map<string, Draft>()
  const warnings: Message[] = []
  const forward = ({ service: backend }: IngressBackend, fields: Fields, poolFields: Fields, isRaw = false): object => {
    if (backend === undefined) throw new MessageError(kubernetesMessages.resourceBackend())
    try {
      const key = `${ingress.metadata.namespace}/${backend.name}`
      const { name: portName = '', number = 0 } = backend.port ?? {}
      const service = services.get(key)
      if (service === undefined) throw new MessageError(kubernetesMessages.backendMissing({ service: key }))
      if (service.spec?.type === 'ExternalName')
        throw new MessageError(kubernetesMessages.externalName({ service: key }))
      const port = service.spec?.ports?.find(
        (one) => (one.protocol ?? 'TCP') === 'TCP' && (portName === '' ? one.port === number : one.name === portName),
      )
      if (port === undefined)
        throw new MessageError(kubernetesMessages.backendPortMissing({ service: key, port: portName || number }))
      const protocol = isRaw ? {} : (annotations.protocol ?? protocolOfPort(port.appProtocol))
      if (protocol === undefined)
        warnings.push(
          kubernetesMessages.appProtocolIgnored({ service: key, port: port.port, protocol: port.appProtocol! }),
        )
      if (protocol?.tls !== undefined && annotations.verification !== undefined)
        throw new MessageError(
          kubernetesMessages.backendNotVerified({ service: key, annotation: annotations.verification }),
        )
      const pool = objectName(managedBy, `${backend.name}-${port.port}${isRaw ? ' tls' : cookieScopeOf(poolFields)}`)
      if (!pools.has(pool))
        pools.set(pool, { ...poolOf(pool, managedBy, service, port, targets), ...protocol, ...poolFields })
      return { pool, ...fields }
    } catch (error) {
      if (!(error instanceof MessageError)) throw error
      warnings.push(error.coded)
      // Without a route, the requests would reach the backend of a shorter path.
      return { respond: { status: 503, body: 'Service Unavailable\n' } }
    }
  }
  let passed = 0
  const actionOf: ActionOf = (backend, host, path, { regex }) => {
    if (path === '/' && passthrough?.has(host) === true)
      return { name: roleName(routePrefix(ingress), 'pass', passed++), ...forward(backend, {}, {}, true) }
    if (effects === undefined) return forward(backend, {}, {})
    const compiled = regex === undefined ? undefined : compilePattern(regex)
    const groups = compiled?.ok === true ? compiled.pattern.groups : 0
    const location = { namespace: ingress.metadata.namespace ?? '', host, path, groups, backend }
    const { redirect, ...fields } = effects.route(location)
    return redirect === undefined ? forward(backend, fields, effects.pool(location)) : { redirect }
  }
  const routes = ingressRoutes(ingress, actionOf, (typed, pathType, host) => {
    if (isRegex(host)) return regexMatch(typed)
    if (textPrefix !== undefined && pathType === 'ImplementationSpecific') return textPrefix(typed)
    return { path: checkedPath(typed), isExact: pathType === 'Exact' }
  })
  return { routes, pools: [...pools.values()], warnings }
}

/** A pool has one cookie path, so each path of an affinity cookie needs a pool. */
function cookieScopeOf(fields: Fields): string {
  const path = (fields as Partial<Pool>).persistence?.cookie.path ?? '/'
  return path === '/' ? '' : path
}

/** @param typed the path as the Ingress has it; empty for a default backend */
type ActionOf = (backend: IngressBackend, host: string, typed: string, match: PathMatch) => object

/** The paths that a route matches: those of `path`, and those of `regex`. With neither, it matches all. */
export interface PathMatch {
  readonly path?: string
  readonly isExact?: boolean
  readonly regex?: string
}

/**
 * One route for each path of an Ingress, and for each host of its default backend.
 * @throws MessageError
 */
export function ingressRoutes(
  ingress: Ingress,
  actionOf: ActionOf,
  matchOf: (typed: string, pathType: string | undefined, host: string) => PathMatch,
): Draft[] {
  const { rules = [], defaultBackend } = ingress.spec ?? {}
  const prefix = routePrefix(ingress)
  const routes: Draft[] = []
  const add = (host: string, backend: IngressBackend, typed: string, match: PathMatch): void => {
    if (routes.length === maxRoutes) throw new MessageError(kubernetesMessages.tooManyPaths({ max: maxRoutes }))
    const name = `${prefix}${routes.length + 1}`
    routes.push({ name, ...matchFields(host, match), ...actionOf(backend, host, typed, match) })
  }
  for (const { host = '', http } of rules)
    for (const { path, pathType, backend } of http?.paths ?? [])
      add(host, backend, path || '/', matchOf(path || '/', pathType, host))
  if (defaultBackend !== undefined)
    for (const host of new Set([...rules.map((rule) => rule.host ?? ''), ''])) add(host, defaultBackend, '', {})
  return routes
}

/** The conditions of a route for a host of an Ingress. */
export function matchFields(host: string, { path, isExact = false, regex }: PathMatch): Fields {
  const isWildcard = host.startsWith('*.')
  const match = {
    ...(isWildcard ? { hostRegex: wildcardRegex(host) } : {}),
    ...(isExact ? { pathsExact: [path] } : {}),
    ...(regex === undefined ? {} : { pathRegex: regex }),
  }
  return {
    hosts: host === '' || isWildcard ? [] : [host],
    paths: path === undefined || isExact ? [] : [path.replace(/\/+$/, '') || '/'],
    ...(Object.keys(match).length > 0 ? { match } : {}),
  }
}

/** Without `.`, which is common in literal paths. */
export const patternCharacter = /[$()*+?[\\^{|]/

/** `path` keeps the precedence of a literal path, and lets it conflict with the same path of another Ingress. */
export function regexMatch(typed: string): PathMatch {
  const regex = `${pathRegexStart}${encodeNonAsciiInPattern(typed)}`
  if (patternCharacter.test(typed)) return { regex }
  const path = checkedPath(typed)
  return path === '/' ? { path } : { path, regex }
}

/**
 * A path of an Ingress, percent-encoded as a route needs it.
 * @throws MessageError
 */
export function checkedPath(typed: string): string {
  const path = encodeNonAscii(typed).replaceAll(' ', '%20')
  if (!/^\/[!-~]{0,2047}$/.test(path) || /[*?#]/.test(path))
    throw new MessageError(kubernetesMessages.unsupportedPath({ path: typed.slice(0, 100) }))
  return path
}
