/** Compresses large JSON and YAML responses. Small ones, which include all that carry a token, are sent as they are. */
import { pipeline, Readable } from 'node:stream'
import { createGzip } from 'node:zlib'
import type { FastifyInstance } from 'fastify'

export const leastCompressedBytes: number = 32 * 1024

const compressedTypes = /^application\/(json|yaml)\b/
const acceptsGzip = /(^|,)\s*gzip\s*(;\s*q=(1|0\.\d*[1-9])[\d.]*\s*)?(,|$)/i

export function addCompression(app: FastifyInstance): void {
  app.addHook('onSend', async (request, reply, payload) => {
    // `jsonBody` makes a stream only of a large value.
    const isLarge = typeof payload === 'string' ? payload.length >= leastCompressedBytes : payload instanceof Readable
    if (!isLarge || !compressedTypes.test(String(reply.getHeader('content-type')))) return payload
    void reply.header('vary', [reply.getHeader('vary') ?? [], 'accept-encoding'].flat().join(', '))
    if (request.method === 'HEAD' || !acceptsGzip.test(request.headers['accept-encoding'] ?? '')) return payload
    void reply.header('content-encoding', 'gzip').removeHeader('content-length')
    const gzip = createGzip({ chunkSize: 256 * 1024 })
    return payload instanceof Readable ? pipeline(payload, gzip, () => undefined) : gzip.end(payload)
  })
}
