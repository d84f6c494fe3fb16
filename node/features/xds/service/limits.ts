/** What clients can make one xDS server hold. docs/pools/xds.md lists these. */
export const limits = {
  /** Connections without an authenticated stream, and streams that have not authenticated. The oldest is closed. */
  anonymous: 512,
  anonymousMs: 10_000,
  anonymousRequestBytes: 64 * 1024,
  streamsPerConnection: 256,
  requestBytes: 1024 * 1024,
  names: 10_000,
  totalNames: 1_000_000,
  /** Of authenticated streams: incomplete requests, and separately unsent responses. */
  totalBufferBytes: 64 * 1024 * 1024,
  /** Responses up to this size are sent even while slow readers hold the total. */
  smallResponseBytes: 8 * 1024,
  /** To send one request, or to read one response. */
  transferMs: 30_000,
  listedClients: 100,
} as const
