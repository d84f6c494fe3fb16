/** The thread of the xDS server. */
import { parentPort } from 'node:worker_threads'
import { AdsServer } from './server.ts'
import type { ToThread } from './thread-messages.ts'

const server = new AdsServer()
parentPort!.on('message', (message: ToThread) => server.handle(message))
setInterval(() => {
  parentPort!.postMessage(server.status())
  server.tick(performance.now())
}, 1000)
