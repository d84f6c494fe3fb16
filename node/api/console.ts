/** The web console: its built files, and index.html for every address that the console itself routes. */
import { join } from 'node:path'
import fastifyStatic from '@fastify/static'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { apiMessages } from '../../messages/en/api.ts'
import { problem } from './contract/problems.ts'
import { disk, waitingDisk } from '../base/disk/disk.ts'

/**
 * Serves the console's files. For an unknown path, a browser's navigation gets index.html and other requests get 404.
 */
export async function addConsole(app: FastifyInstance, directory: string): Promise<void> {
  const index = join(directory, 'index.html')
  const built = await waitingDisk.exists(index)
  if (built) {
    await app.register(fastifyStatic, {
      root: directory,
      index: 'index.html',
      cacheControl: false,
      dotfiles: 'ignore',
      setHeaders: (reply) => void reply.header('cache-control', 'no-cache'),
    })
    // These files have a content hash in their names and compressed copies. Other files may change in place.
    const assets = join(directory, 'assets')
    if (await waitingDisk.exists(assets)) {
      await app.register(fastifyStatic, {
        root: assets,
        prefix: '/assets/',
        decorateReply: false,
        index: false,
        cacheControl: false,
        dotfiles: 'ignore',
        preCompressed: true,
        setHeaders: (reply) => void reply.header('cache-control', 'public, max-age=31536000, immutable'),
      })
    }
  }
  app.setNotFoundHandler((request, reply) => {
    if (!opensPage(request)) return notFound(request, reply)
    if (built) return reply.sendFile('index.html')
    return reply
      .code(503)
      .type('text/html; charset=utf-8')
      .send(
        '<!doctype html><title>Haechi</title><h1>Haechi</h1><p>The console has not been built. Run <code>npx vite build webui</code> and start the node again.</p>',
      )
  })
}

/**
 * `@fastify/static` reads the disk itself, for wildcard routes and for the console's own addresses. This refuses those
 * requests on a stalled disk. The files are usually in the page cache, and the console is wanted most in an incident.
 */
export function addFileCheck(app: FastifyInstance, directory: string): void {
  app.addHook('preHandler', async (request) => {
    const { url } = request.routeOptions
    if (url === undefined ? !request.url.startsWith('/api') : url.endsWith('*'))
      await disk.probe(join(directory, 'index.html'))
  })
}

/** Responds with 404 to a request that matches no route. */
export function notFound(request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const path = request.url.split('?')[0]!.slice(0, 200)
  return problem(reply, 'not-found', apiMessages.noRoute({ method: request.method, path }))
}

function opensPage(request: FastifyRequest): boolean {
  if (request.method !== 'GET' && request.method !== 'HEAD') return false
  const path = request.url.split('?')[0]!
  if (path === '/api' || path.startsWith('/api/') || path.startsWith('/assets/') || path === '/metrics') return false
  return request.headers.accept?.includes('text/html') === true
}
