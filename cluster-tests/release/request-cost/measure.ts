/** Publishes a site on a node of any checkout, and counts the code that a browser's request over HTTP/2 executes. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect as connectHttp2 } from 'node:http2'
import type { Profiler } from 'node:inspector'
import { connect, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer, json } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import { freePort } from '../../../testing/ports.ts'
import { makeCertificate } from '../../bench/proxy/systems.ts'
import { browserCookies, browserHeaders } from '../../bench/traffic/content.ts'
import { createSite, node, send } from '../../bench/traffic/site/create.ts'
import { LoopbackCluster } from '../../e2e/loopback-cluster.ts'
import type { Checkout } from '../checkout.ts'
import { loopbackAddress, until } from '../machine.ts'
import { tokensPerRequest } from './tokens.ts'

const host = 'bench.example'
const page = Buffer.alloc(20_000, 'page ')
const responseHeaders = {
  'content-type': 'text/html',
  'content-length': page.length,
  'cache-control': 'private, max-age=0',
  etag: '"5f3a-62b1c9d0"',
  vary: 'accept-encoding',
}
/** A worker that has served this many starts no warm-up, whose requests would count too. */
const requests = 1000

/**
 * Requests are sent one at a time, because the size of a batch would depend on the machine's load.
 * @param scratch an empty directory, which the caller removes
 * @returns the result of `tokensPerRequest`
 */
export async function measureRequest(checkout: Checkout, scratch: string): Promise<Map<string, number>> {
  const [address, httpsPort] = [loopbackAddress(), await freePort()]
  const socket = join(scratch, 'probe.sock')
  const probe = pathToFileURL(join(import.meta.dirname, 'probe.ts'))
  probe.searchParams.set('socket', socket)
  probe.searchParams.set('root', checkout.directory)
  const takeCounts = async () => (await json(connect(socket))) as Profiler.ScriptCoverage[]

  await using member = createServer((_request, response) => response.writeHead(200, responseHeaders).end(page))
  await once(member.listen(0, '127.0.0.1'), 'listening')
  const cluster = new LoopbackCluster(address, [node], {
    node: checkout.node,
    source: checkout.directory,
    workers: 1,
    // Code from a bundle has other tokens, and code from the compile cache has no block counters.
    env: { NODE_OPTIONS: `--import ${probe.href}`, NODE_DISABLE_COMPILE_CACHE: '1' },
  })
  try {
    await cluster.create()
    const certificates = join(scratch, 'certificates')
    makeCertificate(certificates)
    const ca = readFileSync(join(certificates, 'site.crt'))
    const servers = [`127.0.0.1:${(member.address() as AddressInfo).port}`]
    const body = { hosts: [host], servers, certificate: 'site', address, httpsPort, redirect: false }
    await createSite(cluster, certificates, { method: 'POST', path: '/sites', body })
    // A site of 0.8.0 logs only if its listener says so, and both versions must do the same work.
    const listener = (await cluster.api(node, 'GET', '/listeners/https')).body as object
    await send(cluster, { method: 'PUT', path: '/listeners/https', body: { accessLog: {}, ...listener } })
    const browse = async (count: number): Promise<true> => {
      const options = { servername: host, ca, settings: { initialWindowSize: 6 * 2 ** 20 } }
      const session = connectHttp2(`https://${address}:${httpsPort}`, options)
      try {
        await once(session, 'connect')
        session.setLocalWindowSize(15 * 2 ** 20)
        for (let sent = 0; sent < count; sent++) {
          const target = { ':authority': host, ':path': '/page/shoes?color=red' }
          const received = await buffer(session.request({ ...target, ...browserHeaders, cookie: [...browserCookies] }))
          assert.ok(received.equals(page), `request ${sent} did not get the page`)
        }
        return true
      } finally {
        session.destroy()
      }
    }
    await until('the site responds', () => browse(1))
    await browse(requests)
    await takeCounts()
    await browse(requests)
    return tokensPerRequest(await takeCounts(), requests, checkout.directory)
  } finally {
    await cluster.destroy()
  }
}
