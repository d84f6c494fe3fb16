/** Sends plain HTTP requests to one listener on the VIP, from a chosen client address. */
import { get, type IncomingHttpHeaders } from 'node:http'
import { text } from 'node:stream/consumers'
import { until } from './machine.ts'

/** A client address that no list admits. */
const outsider: string = '127.0.0.51'

export interface Visit {
  /** Left out: the IP address. */
  readonly host?: string
  readonly path?: string
  readonly from?: string
  readonly auth?: string
  readonly headers?: Readonly<Record<string, string>>
}

export interface VisitResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

export class Visitor {
  readonly address: string
  readonly port: number

  constructor(address: string, port: number) {
    this.address = address
    this.port = port
  }

  /** The first response. Waits while no node holds the VIP. */
  send({ host = this.address, path = '/', from = outsider, auth, headers }: Visit): Promise<VisitResponse> {
    const target = { host: this.address, port: this.port, path, auth, localAddress: from, agent: false }
    return until(
      `a response for ${host}${path}`,
      () =>
        new Promise<VisitResponse>((resolve, reject) => {
          get({ ...target, headers: { ...headers, host }, signal: AbortSignal.timeout(10_000) }, (response) => {
            const head = { status: response.statusCode!, headers: response.headers }
            text(response).then((body) => resolve({ ...head, body }), reject)
          }).on('error', reject)
        }),
    )
  }

  /** Waits for a response with this status, and returns its body. */
  bodyOnce(status: number, visit: Visit): Promise<string> {
    return until(`status ${status} for ${JSON.stringify(visit)}`, async () => {
      const response = await this.send(visit)
      return response.status === status && response.body
    })
  }
}
