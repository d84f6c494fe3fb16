/**
 * docs/examples/tracing.yaml, standalone and in a cluster. An independent OTLP reader decodes what the collector gets.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { Agent, createServer, type ServerResponse } from 'node:http'
import { join } from 'node:path'
import { Client, credentials, Metadata, Server, ServerCredentials, status } from '@grpc/grpc-js'
import type { sendUnaryData, ServerUnaryCall } from '@grpc/grpc-js'
import ava from 'ava'
import { startCollector, type Export } from '../../node/features/tracing/testing/collector.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { fetchOnce } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { changed, startExample, until } from './example.ts'
import { decodeSpans, whyNoOtlpReader, type DecodedSpan } from './otlp-reader.ts'

const test = skipIf(ava.serial, whyNoOtlpReader())

const exampleEndpoint = 'http://127.0.0.1:4318'
const clientSpan = '00f067aa0ba902b7'
const contextOf = (digit: string, flags = '01'): string => `00-${digit.repeat(32)}-${clientSpan}-${flags}`
const traceIdOf = (traceparent: unknown): string => String(traceparent).slice(3, 35)
const parentOf = (traceparent: unknown): string => String(traceparent).slice(36, 52)

/** The spans of one request, once they have arrived; the server span is the first. */
async function spansOf(exports: readonly Export[], traceparent: unknown): Promise<DecodedSpan[]> {
  const id = traceIdOf(traceparent)
  await until('the trace is exported', () => exports.some(({ body }) => body.includes(id, 0, 'hex')))
  return decodeSpans(exports).filter(({ traceId }) => traceId === id)
}

/** A span with its descendants as text, `!` marking errors. @throws if a child is outside its parent's time */
function treeOf(spans: readonly DecodedSpan[], span = spans[0]!): string {
  const children = spans.filter(({ parentId }) => parentId === span.id)
  if (children.some(({ startUs, endUs }) => startUs < span.startUs || endUs > span.endUs || endUs < startUs))
    throw new Error(`a child is outside its parent: ${JSON.stringify(spans)}`)
  const label = span.kind === 'SPAN_KIND_INTERNAL' ? span.name : span.kind.slice(10).toLowerCase()
  const inner = children.map((child) => treeOf(spans, child)).join(' ')
  return `${label}${span.failed ? '!' : ''}${inner && `(${inner})`}`
}

const attemptsOf = (spans: readonly DecodedSpan[]): DecodedSpan[] =>
  spans.filter(({ kind }) => kind === 'SPAN_KIND_CLIENT')

test('HTTP/1.1: retries, the queue, a failed connection, sampling and its limits', async (t) => {
  const { endpoint, exports } = await startCollector(t)
  const held: ServerResponse[] = []
  let refusals = 1
  const example = await startExample(t, 'tracing', {
    changes: { [exampleEndpoint]: endpoint },
    members: ['web'],
    arguments: ['--metrics', '127.27.4.1:9100'],
    answer: ({ target }, response) => {
      if (target === '/hold') held.push(response)
      else if (refusals-- > 0) response.writeHead(503).end()
      else return false
      return true
    },
  })
  // One client connection, because each worker has its own pooled connections.
  const agent = new Agent({ keepAlive: true, maxSockets: 1 })
  t.teardown(() => agent.destroy())
  const send = async (traceparent?: string): Promise<unknown> =>
    (await example.request({ agent, headers: traceparent === undefined ? {} : { traceparent } })).seen?.headers[
      'traceparent'
    ]
  const metrics = async (): Promise<string> => (await fetch('http://127.27.4.1:9100/metrics')).text()

  const beforeUs = Date.now() * 1000
  const headers = { traceparent: contextOf('1'), tracestate: 'vendor=a', 'user-agent': 'tester' }
  await example.request({ path: '/cart?key=private', headers })
  const retried = await spansOf(exports, contextOf('1'))
  t.is(treeOf(retried), 'server(client!(connect) client(connect) response)')
  t.like(retried[0], {
    name: 'GET',
    parentId: clientSpan,
    state: 'vendor=a',
    resource: { 'service.name': 'edge' },
    attributes: {
      'http.request.method': 'GET',
      'http.response.status_code': 200,
      'url.path': '/cart',
      'url.scheme': 'http',
      'server.address': '127.27.4.1',
      'server.port': 8080,
      'client.address': '127.0.0.1',
      'network.protocol.version': '1.1',
      'user_agent.original': 'tester',
      'haechi.route': 'site',
    },
  })
  t.true(retried[0]!.startUs > beforeUs - 5000 && retried[0]!.endUs < Date.now() * 1000 + 5000)
  t.like(attemptsOf(retried), [
    { attributes: { 'error.type': '503', 'haechi.member': example.seen[0]!.member } },
    { attributes: { 'http.request.resend_count': 1, 'haechi.member': example.seen[1]!.member } },
  ])
  t.deepEqual(
    example.seen.map((seen) => [seen.headers['traceparent'], seen.headers['tracestate']]),
    attemptsOf(retried).map(({ traceId, id }) => [`00-${traceId}-${id}-01`, 'vendor=a']),
  )
  t.like(exports[0], { path: '/v1/traces', headers: { authorization: 'Bearer example-token' } })
  t.false(exports[0]!.body.includes('private'))

  const holding = [example.request({ path: '/hold' }), example.request({ path: '/hold' })]
  await until('both members are busy', () => held.length === 2)
  const waiting = send(contextOf('3'))
  await until('it is queued', async () => (await metrics()).includes('haechi_pool_waiting{pool="web"} 1'))
  for (const response of held) response.end()
  await Promise.all([...holding, waiting])

  // These leave a pooled connection to each member.
  const unsampled = contextOf('2', '00')
  for (let i = 0; i < 2; i++) t.is(await send(unsampled), unsampled)
  const started = await send('not a context')
  const root = await spansOf(exports, started)
  t.is(treeOf(root), 'server(client response)', 'a pooled connection needs no connect span')
  t.is(root[0]!.parentId, '')
  t.is(attemptsOf(root)[0]!.id, parentOf(started))
  t.regex(treeOf(await spansOf(exports, contextOf('3'))), /^server\(queue client(\(connect\))? response\)$/)

  await example.request({ path: '/shop.Orders/Get', headers: { traceparent: contextOf('4') } })
  const unreachable = await spansOf(exports, contextOf('4'))
  t.regex(treeOf(unreachable), /^server!\(client!\(connect!\)( client!\(connect!\))+\)$/)
  t.is(attemptsOf(unreachable)[0]!.attributes['error.type'], 'member-connect-failed')

  await example.change({ 'PerSecond: 500': 'PerSecond: 0', 'PerSecond: 50\n': 'PerSecond: 0\n' })
  t.is(await send(contextOf('5')), contextOf('5'))
  t.regex(String(await send()), /-00$/)
  const all = decodeSpans(exports)
  t.false(all.some(({ traceId }) => traceId === traceIdOf(unsampled)))
  await until('all are counted', async () => (await metrics()).includes(`spans_exported_total ${all.length}\n`))
  const page = await metrics()
  t.regex(page, /^haechi_trace_requests_limited_total\{origin="client"\} 1$/m)
  t.regex(page, /^haechi_trace_requests_limited_total\{origin="new"\} 1$/m)
  t.regex(page, /^haechi_trace_spans_dropped_total\{reason="queue-full"\} 0$/m)
  t.false(example.log().includes('example-token'))
})

test('gRPC over HTTP/2: each member has the span of its own attempt as its parent', async (t) => {
  const { endpoint, exports } = await startCollector(t)
  const same = (bytes: Buffer): Buffer => bytes
  const parents: string[] = []
  const handle = (call: ServerUnaryCall<Buffer, Buffer>, respond: sendUnaryData<Buffer>): void => {
    parents.push(parentOf(call.metadata.get('traceparent')))
    if (parents.length === 1) respond({ code: status.UNAVAILABLE })
    else respond(null, call.request)
  }
  for (const address of ['127.27.4.21:50051', '127.27.4.22:50051']) {
    const member = new Server()
    member.register('/shop.Orders/Get', handle, same, same, 'unary')
    t.teardown(() => member.forceShutdown())
    t.is(await new Promise((resolve) => member.bindAsync(address, ServerCredentials.createInsecure(), resolve)), null)
  }
  await startExample(t, 'tracing', { changes: { [exampleEndpoint]: endpoint }, members: false })
  const client = new Client('127.27.4.1:8080', credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 })
  t.teardown(() => client.close())
  const metadata = new Metadata()
  metadata.set('traceparent', contextOf('a'))
  const error = await new Promise((resolve) =>
    client.makeUnaryRequest('/shop.Orders/Get', same, same, Buffer.from('x'), metadata, resolve),
  )
  t.is(error, null)

  const spans = await spansOf(exports, contextOf('a'))
  t.is(treeOf(spans), 'server(client!(connect) client(connect) response)')
  const call = { 'rpc.system.name': 'grpc', 'rpc.method': 'shop.Orders/Get', 'network.protocol.version': '2' }
  t.like(spans[0], { name: 'shop.Orders/Get', parentId: clientSpan, attributes: { ...call, 'rpc.status_code': 'OK' } })
  t.like(attemptsOf(spans), [
    { id: parents[0], attributes: { ...call, 'rpc.status_code': 'UNAVAILABLE' } },
    { id: parents[1], attributes: { ...call, 'rpc.status_code': 'OK' } },
  ])
})

test('in a cluster, the holder of the VIP opens the sealed header and exports under its name', async (t) => {
  t.timeout(240_000)
  const { endpoint, exports } = await startCollector(t)
  for (const address of ['127.27.4.11', '127.27.4.12']) {
    const member = createServer((request, response) => response.end(request.headers['traceparent']))
    t.teardown(() => void member.close().closeAllConnections())
    member.listen(9001, address)
  }
  const cluster = new LoopbackCluster('127.27.5.1')
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const file = join(cluster.directory, 'example.yaml')
  const example = readFileSync(join(import.meta.dirname, '../../docs/examples/tracing.yaml'), 'utf8')
  const changes = {
    [exampleEndpoint]: endpoint,
    'address: 127.27.4.1\n': 'vip: front\n',
    '\npools:': '\nvips: [{name: front, address: 127.27.5.2}]\npools:',
  }
  writeFileSync(file, changed(example, changes))
  const applied = await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes')
  t.is(applied.code, 0, applied.output)

  let traceparent = ''
  await until('the VIP serves', async () => {
    // The holder opens the port only once it has applied the revision, and has taken the new VIP.
    const response = await fetchOnce('http://127.27.5.2:8080/').catch((error) => {
      if (error.code !== 'ECONNREFUSED') throw error
    })
    traceparent = response?.body ?? ''
    return traceparent.startsWith('00-')
  })
  const [attempt] = attemptsOf(await spansOf(exports, traceparent))
  t.is(attempt!.id, parentOf(traceparent))
  t.regex(String(attempt!.resource['service.instance.id']), /^node[12]$/)
  t.is(exports[0]!.headers.authorization, 'Bearer example-token')
})
