/** Refuses requests that read files while the disk is stalled: they would block the event loop or the thread pool. */
import { join } from 'node:path'
import type { FastifyInstance } from 'fastify'
import { apiMessages } from '../../../messages/en/api.ts'
import { dataResponds, fileResponds } from '../../state/disk-stalls/disk-access.ts'
import { problem } from '../contract/problems.ts'

const limitMs = 3000
const dataRoutes = /\/(history|report|report\/export|support-bundle|nodes\/address|nodes\/secret|nodes\/secret\/join)$/
const detail = apiMessages.storageStalled()

/** For the routes that are registered on `app` afterwards. `directory`: the node's data directory. */
export function addDiskGate(app: FastifyInstance, directory: string, consoleDirectory: string): void {
  app.addHook('preHandler', async (request, reply) => {
    const { url } = request.routeOptions
    const readsData =
      url !== undefined &&
      (dataRoutes.test(url) || (url.includes('/logs') && (request.query as { source?: string }).source === 'access'))
    // The console's files are usually in the page cache, and the console is wanted most during an incident.
    const readsConsole = url === undefined ? !request.url.startsWith('/api') : url.endsWith('*')
    if (readsData && !(await dataResponds(directory))) {
      return problem(reply, 'not-ready', detail)
    }
    if (readsConsole && !(await fileResponds(join(consoleDirectory, 'index.html'), limitMs))) {
      return problem(reply, 'not-ready', detail)
    }
    return undefined
  })
}
