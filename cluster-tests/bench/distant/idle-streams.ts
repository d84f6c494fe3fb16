/** A download from an HTTP/2 member 50 ms away, alone and beside another client's idle streams. */
import { get, type ClientRequest } from 'node:http'
import { startLink } from '../../lab/internet/link.ts'
import { ports } from './proxies.ts'
import { valuesOf, type Bench, type Figure } from './testbed.ts'

const bytes = 6_000_000
const idleCount = 6

/** Resolves when `bytes` have arrived. */
function receive(action: 'bytes' | 'idle', localAddress: string): Promise<ClientRequest> {
  return new Promise((resolve, reject) => {
    const target = { host: '127.0.0.1', port: ports.plainToHttp2, path: `/${action}/${bytes}` }
    const request = get({ ...target, localAddress, agent: false }, (response) => {
      let received = 0
      response.on('data', ({ length }: Buffer) => (received += length) === bytes && resolve(request))
      response.on('close', () => reject(new Error(`status ${response.statusCode} ended after ${received} bytes`)))
    }).on('error', reject)
  })
}

async function timeDownload(): Promise<number> {
  const startMs = performance.now()
  await receive('bytes', '127.0.0.3')
  return performance.now() - startMs
}

export async function idleStreams(bench: Bench): Promise<Figure[]> {
  const link = await startLink(bench, { roundTripMs: 50, megabits: 300 })
  await bench.startMember(link.farAddress, link.far)
  const results = await bench.eachProxy(async () => {
    // The first download opens the member connection.
    await timeDownload()
    const aloneMs = await timeDownload()
    const idle = await Promise.all(Array.from({ length: idleCount }, () => receive('idle', '127.0.0.2')))
    const besideMs = await timeDownload()
    for (const request of idle) request.destroy()
    return { aloneMs, besideMs }
  })
  const own = results.haechi
  return [
    { title: '6 MB from a distant HTTP/2 member', unit: 'ms', values: valuesOf(results, ({ aloneMs }) => aloneMs) },
    {
      title: `the same beside ${idleCount} idle streams`,
      unit: 'ms',
      values: valuesOf(results, ({ besideMs }) => besideMs),
      goal: own && { text: 'at most 25 % longer', isMet: own.besideMs <= 1.25 * own.aloneMs },
    },
  ]
}
