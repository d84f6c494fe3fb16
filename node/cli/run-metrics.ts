/** The HTTP server of `haechi run --metrics`: `/metrics` and `/health`. Loaded only when that option is given. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { HostPort } from '../../consensus/transport/address.ts'
import type { Edge } from '../edge/edge.ts'
import type { Log } from '../observe/log.ts'
import { metricsContentType, metricsText, type MetricsInput } from '../observe/metrics.ts'
import type { Proxy } from '../proxy/control/proxy.ts'
import { pemBlocks, type TlsMaterial } from '../proxy/tls/material.ts'
import { version } from '../support/version.ts'

export interface StandaloneState {
  /** 1 for the file as read at the start, and one more for each reload. */
  readonly revision: number
  readonly draining: boolean
  readonly certificates: TlsMaterial | undefined
  readonly discovery: NonNullable<MetricsInput['discovery']>
}

export interface MetricsServerOptions {
  readonly address: HostPort
  readonly nodeId: string
  readonly proxy: Proxy
  readonly edge: Pick<Edge, 'metrics' | 'services'>
  readonly state: () => StandaloneState
  readonly log: Log
}

/** The server shares the process's descriptors with the proxy, so its clients get few, and not for long. */
const maxConnections = 64
const timeoutMs = 10_000

/** Resolves with the address on which it listens. Rejects with the system's error. */
export async function serveMetrics(options: MetricsServerOptions): Promise<HostPort> {
  const { address, log } = options
  const timeouts = { headersTimeout: timeoutMs, requestTimeout: timeoutMs, connectionsCheckingInterval: timeoutMs }
  const server = createServer(timeouts, (request, response) => respond(request, response, options))
  server.maxConnections = maxConnections
  server.timeout = timeoutMs
  // Like the listeners, so that a new process can start beside this one.
  await once(server.listen({ port: address.port, host: address.host, reusePort: address.port !== 0 }), 'listening')
  server.on('error', (error) => log('warn', `metrics server: ${error.message}`))
  return { host: address.host, port: (server.address() as AddressInfo).port }
}

function respond(request: IncomingMessage, response: ServerResponse, options: MetricsServerOptions): void {
  const send = (status: number, type: string, body: string): void => {
    const length = Buffer.byteLength(body)
    response.writeHead(status, { 'content-type': type, 'content-length': length, 'cache-control': 'no-store' })
    response.end(body)
  }
  const path = request.url?.split('?', 1)[0]
  if (path !== '/metrics' && path !== '/health') return send(404, 'text/plain', 'Not found. Use /metrics or /health.\n')
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    response.setHeader('allow', 'GET, HEAD')
    return send(405, 'text/plain', 'Method not allowed.\n')
  }
  const problems = problemsOf(options)
  if (path === '/metrics') return send(200, metricsContentType, metricsOf(options, problems) + options.edge.metrics())
  const ok = problems.length === 0
  send(ok ? 200 : 503, 'application/json', `${JSON.stringify(ok ? { ok } : { ok, problems })}\n`)
}

/** Members that are down are not listed: restarting or replacing this proxy would not help them. */
function problemsOf({ proxy, edge, state }: MetricsServerOptions): string[] {
  if (state().draining) return ['draining']
  const failed = [...proxy.listeners(), ...edge.services.gslb.listeners()].filter(({ error }) => error !== '')
  return [...failed.map(({ name, error }) => `listener ${name}: ${error}`), ...proxy.problems().map(({ text }) => text)]
}

function metricsOf({ nodeId, proxy, edge, state }: MetricsServerOptions, problems: readonly string[]): string {
  const { revision, certificates, discovery } = state()
  const sessions = proxy.sessions?.counters
  return metricsText({
    report: {
      id: nodeId,
      version,
      atEpochMs: Date.now(),
      startedEpochMs: Math.round(performance.timeOrigin),
      residentBytes: process.memoryUsage.rss(),
      degraded: problems.join('; '),
      revisionInForce: revision,
      listeners: [...proxy.listeners(), ...edge.services.gslb.listeners()],
      members: proxy.members(),
      circuits: proxy.circuits(),
      concurrencyLimits: proxy.concurrencyLimits(),
      ...(proxy.transport === undefined ? {} : { transport: proxy.transport }),
      vips: [],
    },
    heart: undefined,
    revision,
    sessionTable: sessions === undefined ? undefined : { ...sessions, notReplicatedTotal: 0 },
    traffic: proxy.traffic(),
    discovery,
    certificates: certificates === undefined ? [] : expiriesOf(certificates),
  })
}

type Expiries = NonNullable<MetricsInput['certificates']>

/** Parsed once for each reload, not for each scrape. */
const parsedExpiries = new WeakMap<TlsMaterial, Expiries>()

function expiriesOf(material: TlsMaterial): Expiries {
  const expiries =
    parsedExpiries.get(material) ??
    [
      ...material.keyPairs.map(({ name, chain }) => ({ name, kind: 'key-pair', pem: chain })),
      ...material.authorities.map(({ name, certificates }) => ({ name, kind: 'authority', pem: certificates })),
    ].map(({ name, kind, pem }) => ({ name, kind, notAfterEpochMs: firstExpiryEpochMs(pem) }))
  parsedExpiries.set(material, expiries)
  return expiries
}

/** NaN if a certificate cannot be parsed: a scrape must not end the proxy. */
function firstExpiryEpochMs(pem: string): number {
  try {
    return Math.min(...pemBlocks(pem, 'CERTIFICATE').map((block) => new X509Certificate(block).validToDate.getTime()))
  } catch {
    return Number.NaN
  }
}
