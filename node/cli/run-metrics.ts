/** The HTTP server of `haechi run --metrics`: `/metrics`, `/health` and `/explain/ID`. Loaded only with that option. */
import type { Dependency } from '../observe/dependencies/dependency.ts'
import { expiryMetric } from '../observe/metrics/expiry-metric.ts'
import { revocationPeriodOf } from '../traffic/certificates/facts.ts'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream'
import { residentBytes } from '../../libc/last-known.ts'
import type { HostPort } from '../../consensus/transport/address.ts'
import type { DataPlane } from '../child/data-plane.ts'
import { withHealthFlags } from '../child/probe-results.ts'
import type { Log } from '../observe/node-log/log.ts'
import {
  metricsContentType,
  metricsPage,
  type CertificateExpiry,
  type MetricsInput,
} from '../observe/metrics/metrics.ts'
import { watchLoopDelay } from '../observe/scrape/loop-delay.ts'
import { Scrapes } from '../observe/scrape/scrapes.ts'
import type { TlsMaterial } from '../traffic/proxy/tls/material.ts'
import type { Validity } from '../traffic/certificates/expiry.ts'
import { summariesOf } from '../base/x509/summary.ts'
import { version } from '../operations/support/version.ts'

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
  readonly plane: Pick<DataPlane, 'proxy' | 'services' | 'listeners' | 'health'>
  readonly state: () => StandaloneState
  readonly log: Log
}

type Sources = MetricsServerOptions & { loopDelayMs(): number }

/** The server shares the process's descriptors with the proxy, so its clients get few, and not for long. */
const maxConnections = 64
const timeoutMs = 10_000

const scrapes = new Scrapes()

/** Resolves with the address on which it listens. Rejects with the system's error. */
export async function serveMetrics(options: MetricsServerOptions): Promise<HostPort> {
  const { address, log } = options
  const timeouts = { headersTimeout: timeoutMs, requestTimeout: timeoutMs, connectionsCheckingInterval: timeoutMs }
  const sources = { ...options, loopDelayMs: watchLoopDelay() }
  const server = createServer(timeouts, (request, response) => respond(request, response, sources))
  server.maxConnections = maxConnections
  server.timeout = timeoutMs
  // Like the listeners, so that a new process can start beside this one.
  await once(server.listen({ port: address.port, host: address.host, reusePort: address.port !== 0 }), 'listening')
  server.on('error', (error) => log('warn', `metrics server: ${error.message}`))
  return { host: address.host, port: (server.address() as AddressInfo).port }
}

function respond(request: IncomingMessage, response: ServerResponse, options: Sources): void {
  const send = (status: number, type: string, body: string): void => {
    const length = Buffer.byteLength(body)
    response.writeHead(status, { 'content-type': type, 'content-length': length, 'cache-control': 'no-store' })
    response.end(body)
  }
  const path = request.url?.split('?', 1)[0]
  const reference = path?.match(/^\/explain\/(.*)/)?.[1]
  if (path !== '/metrics' && path !== '/health' && reference === undefined)
    return send(404, 'text/plain', 'Not found. Use /metrics or /health.\n')
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    response.setHeader('allow', 'GET, HEAD')
    return send(405, 'text/plain', 'Method not allowed.\n')
  }
  if (reference !== undefined) {
    return void Promise.all(options.plane.services.call('explain', reference)).then(([found]) =>
      found === undefined
        ? send(404, 'text/plain', 'Unknown reference id.\n')
        : send(200, 'application/json', `${JSON.stringify(found, null, 2)}\n`),
    )
  }
  if (path === '/metrics') {
    const page = scrapes.open(request.method === 'HEAD' ? [] : metricsOf(options))
    if (page === undefined) {
      response.setHeader('retry-after', '1')
      return send(503, 'text/plain', 'Too many scrapes are running.\n')
    }
    response.writeHead(200, { 'content-type': metricsContentType, 'cache-control': 'no-store' })
    return void pipeline(page, response, (error) => {
      if (error && error.code !== 'ERR_STREAM_PREMATURE_CLOSE') options.log('warn', `metrics: ${error.message}`)
    })
  }
  const problems = problemsOf(options)
  const ok = problems.length === 0
  send(ok ? 200 : 503, 'application/json', `${JSON.stringify(ok ? { ok } : { ok, problems })}\n`)
}

/** Members that are down are not listed: restarting or replacing this proxy would not help them. */
function problemsOf({ plane, state }: MetricsServerOptions): string[] {
  if (state().draining) return ['draining']
  const failed = plane.listeners().filter(({ error }) => error !== '')
  const critical = plane.services
    .call('troubles')
    .flat()
    .filter(({ severity }) => severity === 'critical')
  const shortages = [...plane.proxy.problems().map(({ text }) => text), ...critical.map(({ detail }) => detail)]
  return [...failed.map(({ name, error }) => `listener ${name}: ${error}`), ...shortages]
}

function* metricsOf(options: Sources): Generator<string> {
  const { nodeId, plane, state } = options
  const { proxy } = plane
  const { revision, certificates, discovery } = state()
  const sessions = proxy.sessions?.counters
  yield* metricsPage({
    report: {
      id: nodeId,
      version,
      atEpochMs: Date.now(),
      startedEpochMs: Math.round(performance.timeOrigin),
      residentBytes: residentBytes(),
      degraded: problemsOf(options).join('; '),
      revisionInForce: revision,
      listeners: plane.listeners(),
      members: withHealthFlags(proxy.eachMember(), plane.health),
      circuits: proxy.circuits(),
      concurrencyLimits: proxy.concurrencyLimits(),
      ...(proxy.transport === undefined ? {} : { transport: proxy.transport }),
      vips: [],
    },
    heart: undefined,
    loopDelayMs: options.loopDelayMs(),
    revision,
    sessionTable: sessions === undefined ? undefined : { ...sessions, notReplicatedTotal: 0 },
    traffic: proxy.traffic(),
    discovery,
    certificates: certificates === undefined ? [] : expiriesOf(certificates),
  }).pieces()
  const page = plane.services.metrics()
  const loaded = certificates === undefined ? [] : deadlinesOf(certificates)
  expiryMetric(page, [...plane.services.call('dependencies').flat(), ...loaded], Date.now())
  yield* page.pieces()
}

const listPeriods = new WeakMap<object, ReturnType<typeof revocationPeriodOf>>()

function* deadlinesOf(material: TlsMaterial): Generator<Dependency> {
  for (const { name, kind, notAfterEpochMs: endEpochMs } of expiriesOf(material))
    yield { kind: kind === 'authority' ? kind : 'certificate', name, deadline: { endEpochMs } }
  for (const authority of material.authorities) {
    if (!listPeriods.has(authority)) listPeriods.set(authority, revocationPeriodOf(authority.revocations))
    const endEpochMs = listPeriods.get(authority)?.nextUpdateEpochMs
    if (endEpochMs !== undefined) yield { kind: 'revocation-list', name: authority.name, deadline: { endEpochMs } }
  }
}

/** Parsed once for each reload, not for each scrape. By key pair or authority. */
const parsedExpiries = new WeakMap<object, Validity>()

function* expiriesOf({ keyPairs, authorities }: TlsMaterial): Generator<CertificateExpiry> {
  const expiryOf = (entry: { readonly name: string }, kind: string, pem: string): CertificateExpiry => {
    const validity = parsedExpiries.get(entry) ?? validityOf(pem, kind === 'authority' && entry.name === 'svid-bundle')
    parsedExpiries.set(entry, validity)
    return { name: entry.name, kind, ...validity }
  }
  for (const pair of keyPairs) yield expiryOf(pair, 'key-pair', pair.chain)
  for (const authority of authorities) yield expiryOf(authority, 'authority', authority.certificates)
}

/**
 * Of the certificate that expires first; in a SPIFFE bundle, which keeps its retired roots, of the last.
 * NaN if a certificate cannot be parsed: a scrape must not end the proxy.
 */
function validityOf(pem: string, isBundle: boolean): Validity {
  const all = [...summariesOf(pem)]
  const sorted = all.every((one) => one !== undefined)
    ? all.toSorted((a, b) => a.notAfterEpochMs - b.notAfterEpochMs)
    : []
  const { notBeforeEpochMs = Number.NaN, notAfterEpochMs = Number.NaN } = sorted.at(isBundle ? -1 : 0) ?? {}
  return { notBeforeEpochMs, notAfterEpochMs }
}
