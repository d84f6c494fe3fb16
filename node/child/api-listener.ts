/** Opens the API and retries while it cannot listen: that degrades the node, but does not stop the data plane. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { causeOf, textOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import type { ApiListenOptions, NodeContext } from '../api/core/context.ts'
import { type Api, createApi } from '../api/server.ts'
import type { Log } from '../observe/node-log/log.ts'
import { isLoopback } from '../config/values/address.ts'
import type { DataPlane } from './data-plane.ts'
import { listenerPorts, servicePorts } from '../config/ports.ts'
import type { EffectiveDocument } from '../config/schema/document.ts'
import { sharePort, type PortUse } from '../config/values/port-use.ts'
import { readHeld } from '../../consensus/storage/held-files.ts'

const retryMs = 2000

interface Options extends Pick<DataPlane, 'keyPair'> {
  /** Host and port. */
  readonly address: string
  readonly consoleDirectory: string
  readonly context: NodeContext
  readonly log: Log
  isStopping(): boolean
  afterAttempt(): void
}

export class ApiListener {
  /** Why the API cannot be served, or empty. */
  failure: Reason = ''
  /** Undefined until the API is open. */
  close: (() => Promise<void>) | undefined
  /** Does nothing until the API is open. The heart repeats its announcement of the certificate. */
  useCertificate: Api['useCertificate'] = () => undefined

  readonly #firstAttempt = Promise.withResolvers<void>()

  /** Lets the API bind `own` first if the document opens the same port number. Other documents do not wait. */
  async bindBefore(document: EffectiveDocument, own: PortUse | undefined, id: string): Promise<void> {
    if (this.close !== undefined || own === undefined) return
    const uses = [...listenerPorts(document), ...servicePorts(document, { id, host: own.address })]
    if (uses.some((use) => sharePort(use, own))) await this.#firstAttempt.promise
  }

  async open(options: Options): Promise<void> {
    const { context, log } = options
    const endAttempt = (): void => {
      this.#firstAttempt.resolve()
      options.afterAttempt()
    }
    const shouldRetry = async (error: Error): Promise<boolean> => {
      const { message } = error
      if (message !== textOf(this.failure)) log('error', `the API cannot be served: ${message}; trying again`)
      this.failure = causeOf(error)
      endAttempt()
      await sleep(retryMs)
      return !options.isStopping()
    }
    while (!options.isStopping()) {
      try {
        const api = await createApi(context, { ...listenOptions(options), shouldRetry }, log)
        this.close = () => api.close()
        this.useCertificate = (chain) => api.useCertificate(chain)
        this.failure = ''
        log('info', `API and console at ${api.url}`)
        return endAttempt()
      } catch (error) {
        await shouldRetry(error as Error)
      }
    }
  }
}

function listenOptions({ address, consoleDirectory, context, keyPair }: Options): ApiListenOptions {
  const colon = address.lastIndexOf(':')
  const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1')
  const read = (name: string): string => readHeld(context.directory, name)
  const named = (): ReturnType<typeof keyPair> => keyPair(context.state().document.console?.certificate)
  return {
    host,
    port: Number(address.slice(colon + 1)),
    ...(isLoopback(host)
      ? {}
      : { tls: { certificate: read('node.pem') + read('ca.pem'), key: read('node.key'), named } }),
    socketPath: join(context.directory, 'api.sock'),
    isSocketForGroup: process.env.HAECHI_GROUP_SOCKET === '1',
    consoleDirectory,
  }
}
