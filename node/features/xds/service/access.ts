/** How clients reach the nodes: addresses, tokens, and the bootstrap file that has both (gRFC A27 and A65). */
import { createHmac, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { formatHostPort, parseHostPort } from '../../../../consensus/transport/address.ts'
import type { Message } from '../../../../messages/message.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import { kindOf } from '../../../config/values/address.ts'
import type { ClusterServiceContext } from '../../../services/context.ts'
import type { BootstrapRequest } from '../api-schemas.ts'
import { xdsMessages } from '../messages/en.ts'
import { secretPurpose, type Xds } from '../schema.ts'
import { isMarked } from '../targets.ts'
import { tokenKey } from './thread-messages.ts'

export type BootstrapResult =
  | { readonly file: object; readonly credential: string }
  | { readonly field: keyof BootstrapRequest; readonly error: Message }

/** Undefined: another cluster has sealed the secret. */
export function tokenOf(
  { sealer }: ClusterServiceContext,
  { name, secret }: Xds['credentials'][number],
): string | undefined {
  const key = openPassword(secret, sealer, secretPurpose)
  return key === undefined ? undefined : createHmac('sha256', key).update(`xds ${name}`).digest('base64url')
}

/** By node: the address that it binds, and the one that clients connect to. */
export function addressesOf(
  { cluster }: ClusterServiceContext,
  { listen = [] }: Xds,
): Map<string, { bound: string; advertised: string }> {
  const { voters, learners } = cluster.state().membership
  const nodes = [...voters, ...learners].filter(({ role }) => role === 'node')
  return new Map(
    nodes.map(({ id, address }) => {
      const host = parseHostPort(address)?.host ?? address
      const own = listen.find(({ node }) => node === id)?.address
      return [id, { bound: own ?? host, advertised: own === undefined || kindOf(own) === 'unspecified' ? host : own }]
    }),
  )
}

export function bootstrapOf(context: ClusterServiceContext, request: BootstrapRequest): BootstrapResult {
  const { pool, server, caFile } = request
  const { xds, pools } = context.cluster.state().active.expanded
  if (xds === undefined) return { field: 'pool', error: xdsMessages.off() }
  if (!pools.some((one) => one.name === pool && isMarked(one)))
    return { field: 'pool', error: xdsMessages.notServed({ pool }) }
  const [credential, another] = xds.credentials.filter(({ name }) => name === (request.credential ?? name))
  if (credential === undefined || another !== undefined) {
    const names = xds.credentials.map(({ name }) => name).join(', ')
    return {
      field: 'credential',
      error: names === '' ? xdsMessages.noCredentials() : xdsMessages.chooseCredential({ names }),
    }
  }
  const token = tokenOf(context, credential)
  if (token === undefined)
    return { field: 'credential', error: xdsMessages.unreadableSecret({ name: credential.name }) }
  const hasTls = xds.port !== undefined && request.plaintext !== true
  const port = hasTls ? xds.port : xds.plaintextPort
  if (port === undefined) return { field: 'plaintext', error: xdsMessages.noPlaintext() }
  if (!hasTls && caFile !== undefined) return { field: 'caFile', error: xdsMessages.caUnused() }
  if (server !== undefined && isIP(server) === 0 && !/^[\w.-]+$/.test(server))
    return { field: 'server', error: xdsMessages.badServer() }
  const host = hasTls ? certifiedHost(context, xds, server) : server
  if (hasTls && host === undefined) return { field: 'server', error: xdsMessages.serverRequired() }
  const hosts =
    host === undefined ? [...addressesOf(context, xds).values()].map(({ advertised }) => advertised) : [host]
  const channel = hasTls ? { type: 'tls', config: { ca_certificate_file: caFile } } : { type: 'insecure' }
  return {
    credential: credential.name,
    file: {
      xds_servers: urisOf(hosts, port).map((uri) => ({
        server_uri: uri,
        channel_creds: [channel],
        server_features: ['xds_v3'],
      })),
      node: { id: request.id ?? credential.name, cluster: pool, locality: {}, metadata: { [tokenKey]: token } },
    },
  }
}

/** `wanted` if the server certificate is valid for it; by default its first DNS name that is no wildcard. */
function certifiedHost({ cluster }: ClusterServiceContext, xds: Xds, wanted: string | undefined): string | undefined {
  const stored = cluster.state().certificate(xds.certificate!)
  if (stored?.kind !== 'key-pair') return wanted
  const leaf = new X509Certificate(stored.chain)
  if (wanted === undefined) return /(?:^|, )DNS:([\w.-]+)/.exec(leaf.subjectAltName ?? '')?.[1]
  return (isIP(wanted) === 0 ? leaf.checkHost(wanted) : leaf.checkIP(wanted)) && wanted
}

/** One URI with all addresses where possible: gRPC tries a second server only while it lacks a resource (gRFC A71). */
function urisOf(hosts: readonly string[], port: number): string[] {
  return [...Map.groupBy(new Set(hosts), isIP)].flatMap(([family, group]) => {
    const addresses = group.map((host) => formatHostPort({ host, port }))
    return family === 0 || group.length === 1 ? addresses : `ipv${family}:${addresses.join()}`
  })
}
