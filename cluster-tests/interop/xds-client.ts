/** Calls xds:///orders until it is killed, and prints failures. A request is its start time; a response, the next pause. */
import { setTimeout as delay } from 'node:timers/promises'
import { Client, credentials, Metadata } from '@grpc/grpc-js'
import { register } from '@grpc/grpc-js-xds'

register()
const client = new Client('xds:///orders', credentials.createInsecure())
for (let count = 0; ; count++) {
  const metadata = Metadata.fromHttp2Headers(count < 20 ? { 'x-canary': 'always' } : {})
  const pauseMs = await new Promise<number>((resolve) => {
    client.makeUnaryRequest(
      '/shop.Orders/Get',
      (text) => Buffer.from(text),
      String,
      String(Date.now()),
      metadata,
      (error, response) => {
        if (error !== null) console.log(`FAILED ${error.message}`)
        resolve(Number(response ?? 100))
      },
    )
  })
  if (pauseMs > 0) await delay(pauseMs)
}
