/** Real clients. What they get is all that the judge knows about the effect of a change. */
import { request as http } from 'node:http'
import { request as https } from 'node:https'
import { text } from 'node:stream/consumers'
import { createSecureContext, type SecureContext } from 'node:tls'
import { front, hostOf, office, ports } from './repository.ts'

export const addresses = { office, visitor: '127.0.132.2', suspect: '127.0.132.3' } as const

export interface Visit {
  readonly name: string
  /** A key of `addresses`, or the name of a client certificate. */
  readonly client: string
  readonly application: string
  readonly port: number
  readonly path: string
  readonly secureContext?: SecureContext
  /** Default: the application's host, which is also the TLS server name. */
  readonly hostField?: string
}

/** `APPLICATION SERVER` if it was served; otherwise a status, or `untrusted`, `no-listener` or `closed`. */
export type Outcome = string
export type Outcomes = ReadonlyMap<Visit, Outcome>

export const hostFieldOf = ({ application, hostField }: Visit): string => hostField ?? hostOf(application)

export const isServed = (outcome: Outcome): boolean => outcome.includes(' ')
export const isServedRight = ({ application }: Visit, outcome: Outcome): boolean =>
  outcome.startsWith(`${application} `)

/** `ca`: the root that clients trust. `partners`: their certificates, by name. */
export function visitsOf(ca: string, partners: Readonly<Record<string, { cert?: string; key?: string }>>): Visit[] {
  const visitOf = (client: string, application: string, port: number, path = '/', secureContext?: SecureContext) => ({
    name: `${client} at ${hostOf(application)}:${port}${path}`,
    client,
    application,
    port,
    path,
    ...(secureContext && { secureContext }),
  })
  const browser = createSecureContext({ ca })
  return [
    ...['shop', 'blog', 'wiki', 'news'].flatMap((application) => [
      ...['/', '/admin'].flatMap((path) =>
        ['office', 'visitor'].map((one) => visitOf(one, application, ports.http, path)),
      ),
      visitOf('office', application, ports.https, '/', browser),
    ]),
    visitOf('visitor', 'shop', ports.https, '/admin', browser),
    visitOf('suspect', 'shop', ports.http),
    visitOf('suspect', 'docs', ports.https, '/', browser),
    visitOf('visitor', 'docs', ports.http),
    visitOf('visitor', 'docs', ports.https, '/', browser),
    visitOf('visitor', 'payroll', ports.payroll),
    // A site's policy also holds at the default pool of another listener.
    ...['pay', 'shop', 'blog'].map((site) => ({
      ...visitOf('partner3', 'pay', ports.partners, '/admin', createSecureContext({ ca, ...partners['partner3'] })),
      name: `partner3 at ${hostOf(site)}:${ports.partners}/admin`,
      hostField: hostOf(site),
    })),
    ...Object.entries(partners).map(([name, pair]) =>
      visitOf(name, 'pay', ports.partners, '/', createSecureContext({ ca, ...pair })),
    ),
  ]
}

/** One request on a new connection, which any worker of either node may accept. */
export function visit({ client, application, port, path, secureContext, hostField }: Visit): Promise<Outcome> {
  const host = hostOf(application)
  const localAddress = (addresses as Record<string, string>)[client] ?? addresses.visitor
  const options = {
    host: front,
    port,
    path,
    localAddress,
    headers: { host: hostField ?? host },
    servername: host,
    agent: false,
    secureContext,
  }
  return new Promise((resolve) => {
    const fail = ({ code = '' }: NodeJS.ErrnoException): void => {
      if (code === 'ECONNREFUSED') resolve('no-listener')
      else resolve(/^(CERT_|UNABLE_TO|DEPTH_ZERO|SELF_SIGNED|ERR_TLS_CERT)/.test(code) ? 'untrusted' : 'closed')
    }
    ;(secureContext ? https : http)({ ...options, signal: AbortSignal.timeout(30_000) }, (response) => {
      text(response).then((body) => resolve(response.statusCode === 200 ? body : String(response.statusCode)), fail)
    })
      .on('error', fail)
      .end()
  })
}

export const visitAll = async (visits: readonly Visit[]): Promise<Outcomes> =>
  new Map(await Promise.all(visits.map(async (one) => [one, await visit(one)] as const)))
