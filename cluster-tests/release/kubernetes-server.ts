/** A Kubernetes API server on loopback with one Service, whose changes make the controller write revisions. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { freePort } from '../../testing/ports.ts'
import type { Owner } from '../interop/programs.ts'
import { loopbackAddress, until, type Machine } from './machine.ts'

const token: string = 'the-token-of-the-service-account'

export class KubernetesServer {
  /** Counts the changes of the Service. Setting it while no node runs returns the Service to that version. */
  version: number = 1
  #url: string = ''
  #servicePort: number = 0
  readonly #serviceAddress: string = loopbackAddress()
  readonly #watches = new Set<ServerResponse>()

  async start(owner: Owner): Promise<void> {
    const server = createServer((request, response) => this.#respond(request, response)).listen(0, '127.0.0.1')
    owner.teardown(() => server.close().closeAllConnections())
    await once(server, 'listening')
    this.#url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    this.#servicePort = await freePort()
  }

  /** The entry for `discovery.kubernetes`. */
  get connection(): object {
    const controller = { addressPool: [this.#serviceAddress], profile: 'ingress-nginx' }
    return { name: 'prod', url: this.#url, token, controller }
  }

  /** Changes the Service, and waits for the controller's revision on `node`. That needs the sealed token. */
  async changeService(node: Machine): Promise<void> {
    this.version++
    for (const watch of this.#watches) this.#sendService(watch)
    await until(`version ${this.version} of the Service on ${node.id}`, async () =>
      JSON.stringify(await node.call('GET', '/access-lists')).includes(this.#sourceRange),
    )
  }

  get #sourceRange(): string {
    return `10.7.${this.version}.0/24`
  }

  get #service(): object {
    return {
      metadata: { name: 'web', namespace: 'shop', uid: 'web', resourceVersion: String(this.version) },
      spec: {
        type: 'LoadBalancer',
        loadBalancerClass: 'haechi',
        loadBalancerSourceRanges: [this.#sourceRange],
        ports: [{ name: 'http', protocol: 'TCP', port: this.#servicePort, targetPort: 8000 }],
      },
    }
  }

  #sendService(watch: ServerResponse): void {
    watch.write(`${JSON.stringify({ type: 'MODIFIED', object: this.#service })}\n`)
  }

  #respond(request: IncomingMessage, response: ServerResponse): void {
    request.resume()
    if (request.headers.authorization !== `Bearer ${token}`) return void response.writeHead(401).end()
    // Status updates and events.
    if (request.method !== 'GET') return void response.end(JSON.stringify(this.#service))
    const { pathname, searchParams } = new URL(request.url!, this.#url)
    const isServices = pathname.endsWith('/services')
    if (!searchParams.has('watch')) {
      const items = isServices ? [this.#service] : []
      return void response.end(JSON.stringify({ metadata: { resourceVersion: String(this.version) }, items }))
    }
    response.flushHeaders()
    if (!isServices) return
    if (searchParams.get('resourceVersion') !== String(this.version)) this.#sendService(response)
    this.#watches.add(response.on('close', () => this.#watches.delete(response)))
  }
}
