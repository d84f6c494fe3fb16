/** Turns the record of a request into spans, by OpenTelemetry's semantic conventions for HTTP and RPC. */
import { randomUUID } from 'node:crypto'
import type { ProtobufTraceSerializer } from '@opentelemetry/otlp-transformer'
import { grpcStatusNames } from '../../../config/values/grpc.ts'
import type { RequestRecord } from '../../../observe/rings/span-queue.ts'
import { version } from '../../../operations/support/version.ts'
import { isUnixAddress } from '../../../config/values/unix-address.ts'

export type Span = Parameters<typeof ProtobufTraceSerializer.serializeRequest>[0][number]
type Source = Pick<Span, 'resource' | 'instrumentationScope'>
type Context = ReturnType<Span['spanContext']>
/** An empty text or undefined leaves the attribute out. */
type Attributes = Record<string, string | number | undefined>

/** As the JavaScript API numbers them. */
const Kind = { internal: 0, server: 1, client: 2 } as const
const StatusCode = { unset: 0, error: 2 } as const

const knownMethods = new Set(['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE', 'PATCH', 'QUERY'])
/** The gRPC statuses that are errors of a server span. For a client span, all but OK are. */
const grpcServerErrors = new Set([
  'UNKNOWN',
  'DEADLINE_EXCEEDED',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
  'DATA_LOSS',
])

/** The encoder groups spans by the identity of these objects, so a batch shares one. */
export function sourceOf(serviceName: string, nodeId: string): Source {
  const attributes = { 'service.name': serviceName, 'service.version': version, 'service.instance.id': nodeId }
  const resource: Source['resource'] = {
    attributes,
    merge: () => resource,
    getRawAttributes: () => Object.entries(attributes),
  }
  return { resource, instrumentationScope: { name: 'haechi', version } }
}

interface Outline {
  readonly name: string
  readonly kind: (typeof Kind)[keyof typeof Kind]
  readonly id?: string
  readonly parentId: string
  readonly startMs: number
  readonly endMs: number
  /** `error.type` makes the status of the span an error. */
  readonly attributes: Attributes
}

/** The server span with its children: `queue`, a client span for each attempt with its `connect`, and `response`. */
export function spansOf(record: RequestRecord, source: Source): Span[] {
  const [[, parentId], place, request, [, queuedMs, respondedMs, endMs], outcome, attempts] = record
  const [listener, route, pool, client, listenerPort, secure] = place
  const [, host, path, memberPath, httpVersion, userAgent] = request
  const [status, grpcStatus, error, bytesIn, bytesOut] = outcome
  const { name, attributes: operation } = operationOf(record)
  const serverId = newSpanId()
  const [, serverAddress, serverPort] = /^\[?(.*?)\]?(?::(\d{1,5}))?$/s.exec(host)!
  const outlines: Outline[] = []
  const internal = (part: string, parent: string, startMs: number, untilMs: number, failure: string): void => {
    const attributes = { 'error.type': failure }
    outlines.push({ name: part, kind: Kind.internal, parentId: parent, startMs, endMs: untilMs, attributes })
  }
  outlines.push({
    name,
    kind: Kind.server,
    id: serverId,
    parentId,
    startMs: 0,
    endMs,
    attributes: {
      ...operation,
      ...resultOf(Kind.server, status, grpcStatus, error),
      'url.scheme': secure ? 'https' : 'http',
      'url.path': path,
      'server.address': serverAddress,
      'server.port': host === '' ? undefined : Number(serverPort ?? (secure ? 443 : 80)),
      'client.address': client,
      'network.local.port': listenerPort,
      'network.protocol.version': httpVersion,
      'user_agent.original': userAgent,
      'http.request.size': bytesIn,
      'http.response.size': bytesOut,
      'haechi.listener': listener,
      'haechi.route': route,
      'haechi.pool': pool,
    },
  })
  const startOf = (attempt: number): number => attempts[attempt]?.[5] ?? endMs
  if (queuedMs >= 0) internal('queue', serverId, queuedMs, startOf(0), attempts.length === 0 ? error : '')
  for (const [index, attempt] of attempts.entries()) {
    const [id, member, address, port, tls, startMs, connectedMs, itsStatus, itsGrpcStatus, itsVersion, itsError] =
      attempt
    const authority = isUnixAddress(address)
      ? 'localhost'
      : `${address.includes(':') ? `[${address}]` : address}:${port}`
    outlines.push({
      name,
      kind: Kind.client,
      id,
      parentId: serverId,
      startMs,
      endMs: startOf(index + 1),
      attributes: {
        ...operation,
        ...resultOf(Kind.client, itsStatus, itsGrpcStatus, itsError),
        'url.full': `${tls ? 'https' : 'http'}://${authority}${memberPath === '*' ? '' : memberPath}`,
        'server.address': address,
        'server.port': port,
        'network.protocol.version': itsVersion,
        'http.request.resend_count': index === 0 ? undefined : index,
        'haechi.pool': pool,
        'haechi.member': member,
      },
    })
    if (connectedMs < 0) internal('connect', id, startMs, startOf(index + 1), itsError)
    else if (connectedMs !== startMs) internal('connect', id, startMs, connectedMs, '')
  }
  if (respondedMs >= 0) internal('response', serverId, respondedMs, endMs, error)
  return outlines.map((outline) => spanOf(outline, record, source))
}

/** The name of the server and client spans. A method that a client has made up must not become one. */
function operationOf([, , [method, , path], , [, grpcStatus]]: RequestRecord): Pick<Outline, 'name' | 'attributes'> {
  const http = knownMethods.has(method)
    ? { 'http.request.method': method }
    : { 'http.request.method': '_OTHER', 'http.request.method_original': method }
  if (grpcStatus < 0) return { name: knownMethods.has(method) ? method : 'HTTP', attributes: http }
  const called = path.slice(1)
  const isKnown = /^[\w.]+\/\w+$/.test(called) && grpcNameOf(grpcStatus) !== 'UNIMPLEMENTED'
  const rpc = isKnown ? { 'rpc.method': called } : { 'rpc.method': '_OTHER', 'rpc.method_original': called }
  return { name: isKnown ? called : 'grpc', attributes: { ...http, 'rpc.system.name': 'grpc', ...rpc } }
}

const grpcNameOf = (status: number): string => (grpcStatusNames[status] ?? 'unknown').toUpperCase().replaceAll('-', '_')

/** A 4xx status is an error for a client span only, also where Haechi itself has refused the request. */
function resultOf(kind: Outline['kind'], status: number, grpcStatus: number, error: string): Attributes {
  const isServer = kind === Kind.server
  const grpc = grpcStatus < 0 ? '' : grpcNameOf(grpcStatus)
  let failure = ''
  if (grpc !== '') {
    if (isServer ? grpcServerErrors.has(grpc) : grpc !== 'OK') failure = error || grpc
  } else if (status >= (isServer ? 500 : 400)) failure = error || String(status)
  else if (status < 400) failure = error
  return {
    'http.response.status_code': status === 0 ? undefined : status,
    'rpc.status_code': grpc,
    'error.type': failure,
    'haechi.error': error,
  }
}

/** The random digits of a UUID, which Node draws from a pool; the first of the last 16 is never zero. */
function newSpanId(): string {
  const uuid = randomUUID()
  return uuid.slice(19, 23) + uuid.slice(24)
}

function spanOf(outline: Outline, record: RequestRecord, source: Source): Span {
  const [[traceId, , traceFlags, state], , , [arrivedEpochMs]] = record
  const { name, kind, id = newSpanId(), parentId, startMs, endMs, attributes } = outline
  const context: Context = { traceId, spanId: id, traceFlags, ...(state !== '' && { traceState: opaqueState(state) }) }
  const parent: Context = { traceId, spanId: parentId, traceFlags, isRemote: kind === Kind.server }
  return {
    ...source,
    name,
    kind,
    spanContext: () => context,
    ...(parentId !== '' && { parentSpanContext: parent }),
    startTime: timeOf(arrivedEpochMs, startMs),
    endTime: timeOf(arrivedEpochMs, endMs),
    duration: timeOf(0, endMs - startMs),
    status: { code: attributes['error.type'] === '' ? StatusCode.unset : StatusCode.error },
    attributes: Object.fromEntries(
      Object.entries(attributes).filter(([, value]) => value !== undefined && value !== ''),
    ),
    links: [],
    events: [],
    ended: true,
    droppedAttributesCount: 0,
    droppedEventsCount: 0,
    droppedLinksCount: 0,
  }
}

/** The client's `tracestate`, which Haechi neither reads nor changes. */
function opaqueState(text: string): NonNullable<Context['traceState']> {
  const state = { serialize: () => text, get: () => undefined, set: () => state, unset: () => state }
  return state
}

/** Seconds and nanoseconds. A double cannot hold the nanoseconds since the epoch. */
function timeOf(epochMs: number, offsetMs: number): [number, number] {
  const nanoseconds = Math.round(((epochMs % 1000) + offsetMs) * 1e6)
  return [Math.floor(epochMs / 1000) + Math.floor(nanoseconds / 1e9), nanoseconds % 1e9]
}
