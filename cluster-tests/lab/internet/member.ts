/** `node member.ts ADDRESS`: the application behind the internet clients, over HTTP/1.1 and gRPC. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { promisify } from 'node:util'
import { Server, ServerCredentials, status, type handleUnaryCall } from '@grpc/grpc-js'
import { grpcMethod, postBody, sitePorts } from './calls.ts'

const address = process.argv[2]!
const content = Buffer.alloc(1_000_000, 'x')
const posted = new Set<string>()
const maxPosted = 20_000

/** Refuses an incomplete POST, and one that arrives twice: the proxy has then wrongly reported it as unprocessed. */
function respond(path: string, isPost: boolean, bodyBytes: number): Buffer | undefined {
  if (isPost) {
    if (bodyBytes !== postBody.length || posted.has(path)) return undefined
    if (posted.add(path).size > maxPosted) posted.delete(posted.values().next().value!)
  }
  return content.subarray(0, Number(path.split('/')[1]))
}

const http = createServer({ keepAliveTimeout: 600_000 }, (request, response) => {
  let bytes = 0
  request.on('data', (chunk: Buffer) => (bytes += chunk.length))
  request.on('end', () => {
    const body = respond(request.url!, request.method === 'POST', bytes)
    response.statusCode = body === undefined ? 409 : 200
    response.end(body)
  })
})
await once(http.listen(sitePorts.httpMember, address), 'listening')

const call: handleUnaryCall<Buffer, Buffer> = ({ metadata, request }, done) => {
  const body = respond(String(metadata.get('x-path')[0]), request.length > 0, request.length)
  done(body === undefined ? { code: status.ALREADY_EXISTS } : null, body)
}
const same = (bytes: Buffer): Buffer => bytes
const grpc = new Server({ 'grpc.enable_channelz': 0 })
grpc.register(grpcMethod, call, same, same, 'unary')
await promisify(grpc.bindAsync.bind(grpc))(`${address}:${sitePorts.grpcMember}`, ServerCredentials.createInsecure())
console.log('ready')
