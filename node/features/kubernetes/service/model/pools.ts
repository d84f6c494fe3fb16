/** The pool for one port of a Service: its pods by EndpointSlice discovery, or its node port on every node. */
import { kubernetesMessages } from '../../messages/en.ts'
import { MessageError } from '../../../../../messages/message.ts'
import type { Pool } from '../../../../config/schema/document.ts'
import type { NodeMembers } from './nodes.ts'
import { keyOf, type Service, type ServicePort } from './objects.ts'

/** An object of the document before validation fills in its defaults. */
export interface Draft {
  readonly name: string
  readonly managedBy?: string
  readonly [field: string]: unknown
}

export interface Targets {
  readonly connection: string
  /** Only with `members: node-ports`. */
  readonly nodes: NodeMembers | undefined
}

/** Kubernetes' default for `sessionAffinityConfig.clientIP.timeoutSeconds`. */
const defaultAffinitySeconds = 10_800
const affinityEntries = 10_000

/** @throws MessageError if node ports are used and the port has none */
export function poolOf(name: string, managedBy: string, service: Service, port: ServicePort, targets: Targets): Draft {
  const { metadata, spec = {} } = service
  const ttl = `${spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? defaultAffinitySeconds}s`
  const persistence = { type: 'source', ttl, maxEntries: affinityEntries, ipv6PrefixLength: 128 }
  const pool = { name, managedBy, ...(spec.sessionAffinity === 'ClientIP' ? { persistence } : {}) }
  if (targets.nodes === undefined) {
    const source = { name: 'pods', type: 'kubernetes', connection: targets.connection }
    const portName = (port.name ?? '') === '' ? {} : { portName: port.name }
    // The kubelet's readiness probe is the health check.
    return {
      ...pool,
      healthCheck: { type: 'none' },
      discover: [{ ...source, namespace: metadata.namespace, service: metadata.name, ...portName }],
    }
  }
  if (port.nodePort === undefined)
    throw new MessageError(kubernetesMessages.noNodePort({ service: keyOf(service), port: port.port }))
  // With `externalTrafficPolicy: Local`, kube-proxy reports on this port whether the node has a pod.
  const healthCheck =
    spec.healthCheckNodePort === undefined
      ? { type: port.protocol === 'UDP' ? 'none' : 'tcp' }
      : { type: 'http', port: spec.healthCheckNodePort, path: '/healthz' }
  const nodes = healthCheck.type === 'none' ? targets.nodes.unchecked : targets.nodes.checked
  return { ...pool, healthCheck, members: nodes.map((node) => ({ ...node, port: port.nodePort })) }
}

/** A text that is equal for the pools of one port of a Service. Undefined: the pool has no servers. */
export function backendOf({ discover, members = [] }: Partial<Pool>): string | undefined {
  const [source] = discover ?? []
  return source === undefined
    ? members[0]?.port.toString()
    : `${source.namespace}/${source.service}:${source.portName ?? ''}`
}
