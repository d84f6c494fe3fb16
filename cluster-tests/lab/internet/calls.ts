/** What the internet clients and their member agree on, and what a client of any protocol provides. */

export const serverName = 'internet.test'
export const sitePorts = { https: 4443, httpMember: 8200, grpcMember: 8201 } as const
export const grpcMethod = '/lab.Site/Call'
export const postBody: Buffer = Buffer.alloc(2000, 'p')
/** A request fails after this time. It exceeds the default drain timeout, so that a cut is reported as one. */
export const timeoutMs = 40_000

export const protocols = ['HTTP/1.1', 'HTTP/2', 'HTTP/3', 'gRPC'] as const
export type Protocol = (typeof protocols)[number]

export interface Target {
  readonly address: string
  /** The certificate of the site's authority, in PEM. */
  readonly authority: string
}

export interface Outcome {
  /** The body bytes that the client received. */
  readonly bytes: number
  /** Why the request did not end with a complete, successful response. */
  readonly error?: string | undefined
  /** The request was never sent, or the protocol guarantees that the server has not processed it. */
  readonly isUnprocessed?: boolean
}

/** One user's connections. It retries nothing. */
export interface Client {
  /**
   * Stays idle for `thinkMs`, and then sends the requests together. Never rejects.
   * @param paths each is `/BYTES/ID`, with the size of its response and a unique id
   */
  send(method: 'GET' | 'POST', paths: readonly string[], thinkMs: number): Promise<Outcome[]>
  /** Closes the connections. The next request opens a new one. */
  close(): void
}
