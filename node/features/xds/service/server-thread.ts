/** The thread of the xDS server. */
import { parentPort } from 'node:worker_threads'
import { AdsServer } from './server.ts'
import type { CredentialCheck, ToThread } from './thread-messages.ts'

const checks = new Map<number, (ok: boolean) => void>()
let nextId = 1
const server = new AdsServer(
  () =>
    new Promise((resolve) => {
      checks.set(nextId, resolve)
      parentPort!.postMessage({ kind: 'check', id: nextId++ } satisfies CredentialCheck)
    }),
)
parentPort!.on('message', (message: ToThread | CredentialCheck) => {
  if (message.kind !== 'check') return server.handle(message)
  checks.get(message.id)?.(message.ok === true)
  checks.delete(message.id)
})
setInterval(() => {
  parentPort!.postMessage(server.status())
  server.tick(performance.now())
}, 1000)
