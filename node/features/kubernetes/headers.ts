/** The headers of the ingress-nginx profile, and how header edits from several sources are combined. Pure. */
import type { HeaderEdits } from '../../config/schema/base/headers.ts'
import type { RequestId } from '../../config/schema/base/observation.ts'
import { bufferBytes } from '../../config/values/request-buffering.ts'
import type { KubernetesController } from './schema.ts'

type Edits = Partial<HeaderEdits>

export const hasProfile = ({ profile }: KubernetesController): boolean => profile === 'ingress-nginx'

const forwarding = Object.entries({
  'X-Real-IP': '$client_ip',
  'X-Forwarded-Host': '$http_host',
  'X-Forwarded-Port': '$port',
  'X-Forwarded-Scheme': '$scheme',
  'X-Scheme': '$scheme',
}).map(([name, value]) => ({ name, value, variables: true }))
const originals = ['For', 'Host'].map((end) => ({
  name: `X-Original-Forwarded-${end}`,
  value: `\${header.X-Forwarded-${end}}`,
  variables: true,
  omitEmpty: true,
}))
const hsts = { name: 'Strict-Transport-Security', value: 'max-age=31536000; includeSubDomains' }

/** What the controller's profile adds to an Ingress listener. */
export function profileFields(
  settings: KubernetesController,
  protocol: string,
): { readonly requestId?: RequestId; readonly headers?: Edits; readonly requestBuffering?: object } {
  if (!hasProfile(settings) || (protocol !== 'http' && protocol !== 'https')) return {}
  return {
    requestId: { header: 'X-Request-ID', trust: true, respond: false },
    requestBuffering: { maxBytes: bufferBytes.ingressDefault },
    // CGI programs read `Proxy` as HTTP_PROXY.
    headers: {
      setRequest: [...forwarding, ...originals],
      removeRequest: ['Proxy'],
      setResponse: protocol === 'https' ? [hsts] : [],
    },
  }
}

/** The proxy treats these spellings as one header. */
export const headerKey = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, '-')

/** `edits` without the headers that `winner` replaces or removes. */
export function withoutOverridden(edits: Edits, winner: Edits): HeaderEdits {
  const isFree = (side: 'Request' | 'Response', name: string): boolean =>
    winner[`set${side}`]?.some((one) => one.append !== true && headerKey(one.name) === headerKey(name)) !== true &&
    winner[`remove${side}`]?.some((one) => headerKey(one) === headerKey(name)) !== true
  const { setRequest = [], removeRequest = [], setResponse = [], removeResponse = [] } = edits
  return {
    ...edits,
    setRequest: setRequest.filter(({ name }) => isFree('Request', name)),
    removeRequest: removeRequest.filter((name) => isFree('Request', name)),
    setResponse: setResponse.filter(({ name }) => isFree('Response', name)),
    removeResponse: removeResponse.filter((name) => isFree('Response', name)),
  }
}

/** The entries of `winner` keep their positions, so that a validation problem points at the right one. */
export function mergeEdits(winner: Edits = {}, other: Edits = {}): HeaderEdits {
  const rest = withoutOverridden(other, winner)
  const merged: HeaderEdits = {
    setRequest: [...(winner.setRequest ?? []), ...rest.setRequest],
    removeRequest: [...(winner.removeRequest ?? []), ...rest.removeRequest],
    setResponse: [...(winner.setResponse ?? []), ...rest.setResponse],
    removeResponse: [...(winner.removeResponse ?? []), ...rest.removeResponse],
  }
  for (const list of ['removeRequestMatching', 'removeResponseMatching'] as const)
    if ((winner[list] ?? other[list]) !== undefined) merged[list] = [...(winner[list] ?? []), ...(other[list] ?? [])]
  return merged
}
