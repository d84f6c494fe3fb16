/** For tests: one ADS stream on a connection of its own. */
import { Client, credentials, Metadata, type ChannelCredentials, type StatusObject } from '@grpc/grpc-js'
import { until } from '../../../../testing/until.ts'
import { typeUrls, type ResourceType } from '../service/protocol.ts'
import { decodeChecked, encodeRequest } from './envoy.ts'

interface Options {
  readonly method?: string
  readonly channel?: ChannelCredentials
  /** Sends the token as a header instead of node metadata. */
  readonly isBearer?: boolean
}

const unchanged = (bytes: Buffer): Buffer => bytes

export function openStream(
  t: { teardown(close: () => void): void },
  address: string,
  token: string,
  options: Options = {},
) {
  const { method = 'StreamAggregatedResources', channel = credentials.createInsecure(), isBearer = false } = options
  const client = new Client(address, channel, { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0 })
  const headers = Metadata.fromHttp2Headers(isBearer ? { authorization: `Bearer ${token}` } : {})
  const call = client.makeBidiStreamRequest(
    `/envoy.service.discovery.v3.AggregatedDiscoveryService/${method}`,
    unchanged,
    unchanged,
    headers,
  )
  const unread: Buffer[] = []
  call.on('data', (bytes: Buffer) => unread.push(bytes)).on('error', () => undefined)
  t.teardown(() => {
    call.cancel()
    client.close()
  })
  const node = { id: 'test', metadata: { fields: isBearer ? {} : { 'haechi.token': { stringValue: token } } } }
  return {
    call,
    unread,
    ended: new Promise<StatusObject>((resolve) => call.on('status', resolve)),
    request: (type: ResourceType, resourceNames: readonly string[], more: object = {}) =>
      call.write(encodeRequest({ node, typeUrl: typeUrls[type], resourceNames, ...more })),
    next: async () =>
      decodeChecked('envoy.service.discovery.v3.DiscoveryResponse', await until('a response', () => unread.shift())),
  }
}
