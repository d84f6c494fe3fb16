/** Translates an Ingress into routes and pools. */
import { kubernetesMessages } from '../../../messages/en/kubernetes.ts'
import { MessageError, type Message } from '../../../messages/message.ts'
import { encodeNonAscii } from '../../config/values/path.ts'
import { objectName, uniqueName } from './names.ts'
import { keyOf, type Ingress, type IngressBackend, type Service } from './objects.ts'
import { poolOf, type Draft, type Targets } from './pools.ts'
import { wildcardRegex } from './routes.ts'

/** All Ingresses share the routes of one listener, and one must not use them up. */
const maxRoutes = 256

export interface IngressObjects {
  readonly routes: readonly Draft[]
  readonly pools: readonly Draft[]
  /** Backends that cannot be used. Their routes respond with 503. */
  readonly warnings: readonly Message[]
}

/** What the names of an Ingress's routes start with. */
export const routePrefix = (ingress: Ingress): string => `${uniqueName(keyOf(ingress).slice(0, 40), keyOf(ingress))}-`

/**
 * @param services all Services, by key
 * @throws MessageError
 */
export function ingressObjects(
  ingress: Ingress,
  managedBy: string,
  services: ReadonlyMap<string, Service>,
  targets: Targets,
): IngressObjects {
  const { rules = [], defaultBackend } = ingress.spec ?? {}
  const pools = new Map<string, Draft>()
  const warnings: Message[] = []
  const actionOf = ({ service: backend }: IngressBackend): object => {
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
      const pool = objectName(managedBy, `${backend.name}-${port.port}`)
      if (!pools.has(pool)) pools.set(pool, poolOf(pool, managedBy, service, port, targets))
      return { pool }
    } catch (error) {
      if (!(error instanceof MessageError)) throw error
      warnings.push(error.coded)
      // Without a route, the requests would reach the backend of a shorter path.
      return { respond: { status: 503, body: 'Service Unavailable\n' } }
    }
  }
  const prefix = routePrefix(ingress)
  const routes: Draft[] = []
  const add = (host: string, backend: IngressBackend, path?: string, isExact = false): void => {
    if (routes.length === maxRoutes) throw new MessageError(kubernetesMessages.tooManyPaths({ max: maxRoutes }))
    const isWildcard = host.startsWith('*.')
    const match = {
      ...(isWildcard ? { hostRegex: wildcardRegex(host) } : {}),
      ...(isExact ? { pathsExact: [path] } : {}),
    }
    routes.push({
      name: `${prefix}${routes.length + 1}`,
      hosts: host === '' || isWildcard ? [] : [host],
      paths: path === undefined || isExact ? [] : [path.replace(/\/+$/, '') || '/'],
      ...(isWildcard || isExact ? { match } : {}),
      ...actionOf(backend),
    })
  }
  for (const { host = '', http } of rules) {
    for (const { path: typed = '', pathType, backend } of http?.paths ?? []) {
      const path = encodeNonAscii(typed).replaceAll(' ', '%20')
      if (!/^(\/[!-~]{0,2047})?$/.test(path) || /[*?#]/.test(path))
        throw new MessageError(kubernetesMessages.unsupportedPath({ path: typed.slice(0, 100) }))
      add(host, backend, path || '/', pathType === 'Exact')
    }
  }
  if (defaultBackend !== undefined)
    for (const host of new Set([...rules.map((rule) => rule.host ?? ''), ''])) add(host, defaultBackend)
  return { routes, pools: [...pools.values()], warnings }
}

/** Routes that respond with 403 to every request for the hosts of an Ingress. */
export function blockedHostRoutes(ingress: Ingress): Draft[] {
  const { rules = [] } = ingress.spec ?? {}
  const prefix = routePrefix(ingress)
  return [...new Set(rules.length === 0 ? [''] : rules.map(({ host = '' }) => host))].map((host, at) => ({
    name: `${prefix}${at + 1}`,
    ...hostMatch(host),
    paths: ['/'],
    respond: forbidden,
  }))
}

/** The routes of an Ingress with 403 as their action. Undefined if a path may be a regular expression. */
export function blockedRoutes(ingress: Ingress, managedBy: string, targets: Targets): Draft[] | undefined {
  const paths = (ingress.spec?.rules ?? []).flatMap(({ http }) => http?.paths ?? [])
  const isRegex = Object.keys(ingress.metadata.annotations ?? {}).some((key) => /regex|rewrite-target/.test(key))
  if (isRegex || paths.some(({ path = '' }) => /[$()+[\\^{|]/.test(path))) return undefined
  // Without Services, every route is a fixed response.
  return ingressObjects(ingress, managedBy, new Map(), targets).routes.map((route) => ({
    ...route,
    respond: forbidden,
  }))
}

const forbidden = { status: 403, body: 'Forbidden\n' }

const hostMatch = (host: string): object =>
  host.startsWith('*.') ? { match: { hostRegex: wildcardRegex(host) } } : { hosts: host === '' ? [] : [host] }
