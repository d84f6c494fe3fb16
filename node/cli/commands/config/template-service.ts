/** Turns the options of `haechi template` into a pool and its listeners. */
import { addressMessages } from '../../../../messages/en/address.ts'
import {
  credentialFields,
  derivedName,
  hasCheckPath,
  listenersOf,
  missingCredential,
  portFault,
} from '../../../config/templates/build.ts'
import { templates, type TemplateId } from '../../../config/templates/catalog.ts'
import { readHost } from '../../../config/values/host-name.ts'
import { labelsIn } from '../../../config/templates/servers.ts'
import { exit, Failure, printable } from '../../core/terminal.ts'

export interface ServiceOptions {
  readonly to: readonly string[]
  readonly name?: string
  readonly port?: number
  readonly healthPath?: string
  readonly certificate?: string
  readonly user?: string
  readonly password?: string
  readonly secret?: string
}

export type ServiceAddress = { readonly vip: string } | { readonly address: string }

/** Not validated, and without defaults. */
interface ServiceObjects {
  readonly pools: readonly { readonly name: string; readonly healthCheck: object }[]
  readonly listeners: readonly { readonly name: string }[]
}

const flags = { user: '--check-user', password: '--check-password-stdin', secret: '--check-secret-stdin' }

const portFaults = {
  expectsTls:
    'serves plain HTTP, but clients expect TLS on this port: choose another --port, or use haechi site publish',
  notServerPort: 'connects to servers on the port that the client used, so --port and all servers need the same port',
}

/**
 * @throws a usage failure if an option is missing, or would have no effect
 */
export function serviceObjects(id: TemplateId, options: ServiceOptions, at: ServiceAddress): ServiceObjects {
  const template = templates[id]
  const refusal = (reason: string): Failure => new Failure(`the template ${id} ${reason}`, exit.usage)
  const { name = template.name, healthPath, certificate } = options
  const healthCheck = { ...template.healthCheck, ...(healthPath !== undefined && { path: healthPath }) }
  for (const field of credentialFields) {
    const value = options[field]
    if (value === undefined) continue
    if (template.credentials?.[field] === undefined) throw refusal(`does not use ${flags[field]}`)
    healthCheck[field] = value
  }
  const missing = missingCredential(template, healthCheck)
  if (missing !== undefined) throw refusal(`requires ${flags[missing]}`)
  if (healthPath !== undefined && !hasCheckPath(template)) throw refusal('does not use --health-path')
  if ((template.terminatesTls === true) !== (certificate !== undefined))
    throw refusal(`${template.terminatesTls ? 'requires' : 'does not use'} --certificate`)

  const texts = options.to.flatMap((text) => text.match(/[^\s,]+/g) ?? [])
  const names = labelsIn(texts)
  if (names.length > 0) throw new Failure(`--to: ${printable(addressMessages.labels({ names }).text)}`, exit.usage)
  const servers = texts.map((text) => parseServer(text, template.port))
  if (servers[0] === undefined) throw refusal('requires a server in --to')
  const port = options.port ?? template.listenerPort ?? servers[0].port
  const fault = portFault(template, port, servers)
  if (fault !== undefined) throw refusal(portFaults[fault])

  const members = servers.map((server, index) => ({ name: derivedName(name, index + 1), ...server }))
  const pool = {
    name,
    ...template.pool,
    ...(template.persistence && { persistence: template.persistence }),
    healthCheck,
    members,
  }
  const tls = certificate === undefined ? {} : { tls: { certificates: [certificate] } }
  return { pools: [pool], listeners: listenersOf(template, name, port).map((one) => ({ ...one, ...at, ...tls })) }
}

function parseServer(text: string, usualPort: number): { readonly address: string; readonly port: number } {
  const [, ipv6, name = ipv6 ?? text, digits] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(text) ?? []
  const host = readHost(name)
  const port = Number(digits ?? usualPort)
  if (host.ok && port >= 1 && port <= 65_535) return { address: host.address, port }
  const hint =
    'Write an address or DNS name with an optional port, such as 10.0.0.21, db.internal:5433 or [2001:db8::1]:25.'
  throw new Failure(`--to: ${printable(text)} is not a server`, exit.usage, hint)
}
