/**
 * docs/examples/grpc.yaml with real gRPC peers: balancing per call, retries by status, and the statuses in log and
 * metrics.
 */
import {
  Client,
  credentials,
  Server,
  ServerCredentials,
  status,
  type sendUnaryData,
  type ServerUnaryCall,
} from '@grpc/grpc-js'
import test from 'ava'
import { allUp, startExample, until } from './example.ts'

const encode = (text: string): Buffer => Buffer.from(text)
const decode = (bytes: Buffer): string => bytes.toString()

/** Responds to each method with its name. It is unavailable for a request that has its name. */
async function startMember(name: string, address: string): Promise<Server> {
  const server = new Server()
  const handle = ({ request }: ServerUnaryCall<string, string>, respond: sendUnaryData<string>): void =>
    request === name ? respond({ code: status.UNAVAILABLE }) : respond(null, name)
  for (const method of ['Get', 'Create']) server.register(`/shop.Orders/${method}`, handle, encode, decode, 'unary')
  await new Promise((resolve, reject) => {
    server.bindAsync(address, ServerCredentials.createInsecure(), (error, port) =>
      error ? reject(error) : resolve(port),
    )
  })
  return server
}

test('calls on one connection reach both members, and only Get is retried', async (t) => {
  for (const n of [1, 2]) {
    const member = await startMember(`orders${n}`, `127.26.1.1${n}:50051`)
    t.teardown(() => member.forceShutdown())
  }
  const example = await startExample(t, 'grpc', { members: false, arguments: ['--metrics', '127.26.1.1:9100'] })
  await allUp(example)
  const client = new Client('127.26.1.1:50051', credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 })
  t.teardown(() => client.close())
  const call = (method: string, request: string): Promise<string | undefined> =>
    new Promise((resolve) => {
      client.makeUnaryRequest(`/shop.Orders/${method}`, encode, decode, request, (error, response) =>
        resolve(error === null ? response : status[error.code]),
      )
    })
  const twice = async (method: string, request: string): Promise<(string | undefined)[]> =>
    [await call(method, request), await call(method, request)].toSorted()

  t.deepEqual(await twice('Get', 'any'), ['orders1', 'orders2'])
  t.deepEqual(await twice('Get', 'orders1'), ['orders2', 'orders2'])
  t.deepEqual(await twice('Create', 'orders1'), ['UNAVAILABLE', 'orders2'])

  const lines = (): string[] => example.log().match(/^\{"time".*"httpVersion":"2\.0".*\}$/gm) ?? []
  await until('all calls are logged', () => lines().length === 6)
  const logged = lines().map((line) => JSON.parse(line) as { grpcStatus: number })
  t.like(
    logged.filter(({ grpcStatus }) => grpcStatus !== 0),
    [{ target: '/shop.Orders/Create', status: 200, grpcStatus: 14, member: 'orders1' }],
  )
  await until('the metrics server listens', () => example.log().includes('metrics and health on'))
  const page = await (await fetch('http://127.26.1.1:9100/metrics')).text()
  t.deepEqual(page.match(/^haechi_\w+_(grpc|http2)_.*/gm), [
    'haechi_listener_http2_connections_total{listener="grpc"} 1',
    'haechi_listener_http2_requests_total{listener="grpc"} 6',
    'haechi_listener_grpc_responses_total{listener="grpc",status="ok"} 5',
    'haechi_listener_grpc_responses_total{listener="grpc",status="unavailable"} 1',
    'haechi_pool_grpc_responses_total{pool="orders",status="ok"} 5',
    'haechi_pool_grpc_responses_total{pool="orders",status="unavailable"} 1',
  ])
})
