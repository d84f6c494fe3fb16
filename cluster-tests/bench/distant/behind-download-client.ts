/** `behind-download-client.ts ORIGIN`: prints the mean milliseconds of small requests beside an endless download. */
import { once } from 'node:events'
import { connect } from 'node:http2'
import { setTimeout as sleep } from 'node:timers/promises'

/** As large as a browser's, so that flow control does not shorten the proxy's queues. */
const windowBytes = 6 * 1024 * 1024
const requests = 30

const session = connect(process.argv[2]!, {
  rejectUnauthorized: false,
  ecdhCurve: 'X25519',
  settings: { initialWindowSize: windowBytes },
})
await once(session, 'connect')
session.setLocalWindowSize(2 * windowBytes)
let downloadedBytes = 0
session.request({ ':path': '/bytes/1000000000' }).on('data', ({ length }: Buffer) => (downloadedBytes += length))

async function timeRequest(index: number): Promise<number> {
  await sleep(3000 + 170 * index)
  const sentMs = performance.now()
  const body = Buffer.concat(await session.request({ ':path': '/bytes/1000' }).toArray())
  if (body.length !== 1000) throw new Error(`a small response has ${body.length} bytes`)
  return performance.now() - sentMs
}

const startMs = performance.now()
const times = await Promise.all(Array.from({ length: requests }, (_, index) => timeRequest(index)))
const megabits = (8 * downloadedBytes) / (performance.now() - startMs) / 1000
const meanMs = times.reduce((sum, ms) => sum + ms) / requests
process.stdout.write(JSON.stringify({ meanMs, megabits }), () => process.exit())
