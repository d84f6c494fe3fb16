/** Data of command level 6: scripts, maps, monitors, directory users, static archives, guarded changes and the disk cache. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import type { ExecutionContext } from 'ava'
import { pack } from 'tar-stream'
import type { WatchView } from '../../node/api/contract/schemas/watches.ts'
import type { CacheView } from '../../node/features/cache/api-schemas.ts'
import { group, respond, secret, startServer } from '../../node/features/directory/testing/radius-server.ts'
import type { MonitorResult } from '../../node/features/monitors/api-schemas.ts'
import { freePort } from '../../testing/ports.ts'
import { scratchDirectory, type Owner } from '../interop/programs.ts'
import type { Checkout } from './checkout.ts'
import type { Document, FeatureData, Machines } from './compatibility.ts'
import { loopbackAddress, until, type Machine } from './machine.ts'

const accessAccept: number = 2
const guardMs: number = 3600_000
const monitorSecretOf = (batch: string): string => `the-monitor-secret-of-${batch}`
/** Several chunks of the disk cache, each with its own checksum. */
const download: string = randomBytes(200_000).toString('hex')

export class Level6Data implements FeatureData {
  #batches: readonly string[] = []
  #directory: string = ''
  #site = { address: '', port: 0 }
  /** Not on the VIP: both nodes listen here, so that each fills its own disk cache. */
  #downloads = { address: '', port: 0 }
  #radius = { host: '', port: 0 }
  #originPort: number = 0
  #originRequests: number = 0
  readonly #guardedRevisions: number[] = []
  /** How many of the guarded changes the running test has confirmed. */
  #confirmedCount: number = 0

  async start(owner: Owner, vipAddress: string): Promise<void> {
    this.#directory = scratchDirectory(owner)
    this.#site = { address: vipAddress, port: await freePort() }
    this.#downloads = { address: loopbackAddress(), port: await freePort() }
    // A node accepts this response only if it can open the sealed shared secret.
    const { host, port } = await startServer(owner, (request) => [respond(request, accessAccept, [group('staff')])])
    this.#radius = { host, port }
    const origin = createServer((_request, response) => {
      this.#originRequests++
      response.setHeader('cache-control', 'max-age=86400').end(download)
    }).listen(0, '127.0.0.1')
    owner.teardown(() => origin.close().closeAllConnections())
    await once(origin, 'listening')
    this.#originPort = (origin.address() as AddressInfo).port
  }

  async write(node: Machine, release: Checkout, batches: readonly string[], document: Document): Promise<Document> {
    this.#batches = batches
    const batch = batches.at(-1)!
    const archive = pack()
    archive.entry({ name: `${batch}.html` }, `the page of ${batch}`)
    archive.finalize()
    const file = join(this.#directory, `${batch}.tar`)
    writeFileSync(file, await buffer(archive))
    await node.cli(release, 'files', 'put', batch, file)
    return {
      ...document,
      ...this.#settings(),
      // Earlier batches keep their guarded change.
      pools: [...document.pools, ...batches.map((name) => this.#pool(name, name === batch ? 1 : 2))],
      listeners: [...document.listeners, ...this.#listeners()],
    }
  }

  #settings(): object {
    return {
      cacheStore: { disk: { maxBytes: 2 ** 26, minFreeBytes: 2 ** 28 } },
      directory: {
        radius: { servers: [this.#radius], secret, groupAttribute: 'Class' },
        roles: { operator: ['staff'] },
      },
      maps: this.#batches.map((name) => ({
        name,
        key: '$path',
        entries: [{ exact: monitorSecretOf(name), value: `the value of ${name}` }],
      })),
      scripts: this.#batches.map((name) => ({
        name,
        source: `export function onRequest(request: ProxyRequest): void {
          request.respond(200, haechi.lookup('${name}', request.headers.get('x-key') ?? '') ?? 'no entry')
        }`,
      })),
      // It passes only if its sealed secret opens, the script runs, and the map has the secret as a key.
      monitors: this.#batches.map((name) => ({
        name,
        url: `http://site.test:${this.#site.port}/script/${name}`,
        listener: 'site',
        // Also limits the wait for a run that was sent to a node which has just stopped.
        timeout: '2s',
        secrets: [{ name: 'key', secret: monitorSecretOf(name) }],
        steps: [{ headers: [{ name: 'X-Key', value: '${key}' }], expectText: `the value of ${name}` }],
      })),
    }
  }

  #pool(name: string, weight: number): object {
    const members = [{ name: 'origin', address: '127.0.0.1', port: this.#originPort, weight }]
    return { name, members, healthCheck: { type: 'none' } }
  }

  #listeners(): object[] {
    const siteRoutes = this.#batches.flatMap((name) => [
      { name: `script-${name}`, paths: [`/script/${name}`], pool: 'app', scripts: [name] },
      { name: `static-${name}`, paths: [`/${name}.html`], static: { archive: name } },
    ])
    const downloadRoutes = this.#batches.map((name) => ({ name, paths: [`/${name}`], pool: name }))
    return [
      { name: 'site', vip: 'main', port: this.#site.port, routes: siteRoutes },
      { name: 'downloads', ...this.#downloads, cache: {}, routes: downloadRoutes },
    ]
  }

  /** Large commands are compressed from this level on, so only random text fills the log. */
  async fillLog([node]: Machines): Promise<void> {
    for (let round = 0; round < 6; round++) await node.call('PUT', '/maps/filler', randomMap(1900), true)
  }

  async settle(node: Machine): Promise<void> {
    const batch = this.#batches.at(-1)!
    const status = await node.signIn(`radius-${batch}`, 'any password')
    if (status !== 200) throw new Error(`The directory user of ${batch} got status ${status}`)
    const path = `/pools/${batch}?guard=1h&confirmWithin=1h`
    const { revision } = await node.call<{ revision: number }>('PUT', path, this.#pool(batch, 2), true)
    this.#guardedRevisions.push(revision)
    await readyDisks(node)
    await until('every download on the disk of every node', async () => {
      for (const name of this.#batches) await get(this.#downloads, `/${name}`)
      return [...(await readyDisks(node)).values()].every(({ entries }) => entries === this.#batches.length)
    })
  }

  rewind(): void {
    this.#confirmedCount = 0
  }

  async assertUsable(t: ExecutionContext, node: Machine): Promise<void> {
    for (const batch of this.#batches) {
      t.is(await get(this.#site, `/${batch}.html`), `the page of ${batch}`)
      t.is(await get(this.#site, `/script/${batch}`, { 'x-key': monitorSecretOf(batch) }), `the value of ${batch}`)
      // The call may join a scheduled run that began while the VIP was moving.
      await until(`the monitor of ${batch} to pass`, async () => {
        const { state, detail } = await node.call<MonitorResult>('POST', `/monitors/${batch}/run`, {})
        if (state !== 'passed') throw new Error(detail)
        return true
      })
      const users = await node.call<{ name: string }[]>('GET', '/users')
      const user = users.find(({ name }) => name === `radius-${batch}@directory`)
      t.like(user, { role: 'operator' }, `the directory user of ${batch} on ${node.id}`)
      t.is(await node.signIn(`radius-${batch}`, 'any password'), 200)
    }
  }

  async assertContinues(t: ExecutionContext, node: Machine): Promise<void> {
    await this.#assertWatches(t, node)
    await node.call('POST', `/config/watches/${this.#guardedRevisions[this.#confirmedCount++]}/confirm`, {})
    await this.#assertWatches(t, node)

    const before = this.#originRequests
    await readyDisks(node)
    await until(`hits in the disk cache of ${node.id}`, async () => {
      for (const batch of this.#batches) t.true((await get(this.#downloads, `/${batch}`)) === download)
      return this.#originRequests > before || (await readyDisks(node)).get(node.id)!.hits >= this.#batches.length
    })
    t.is(this.#originRequests - before, 0, 'requests that missed the disk cache')
  }

  async #assertWatches(t: ExecutionContext, node: Machine): Promise<void> {
    const watches = await node.call<WatchView[]>('GET', '/config/watches')
    const expected = this.#guardedRevisions.map((revision, index) => ({
      revision,
      state: index < this.#confirmedCount ? 'confirmed' : 'watching',
      guardMs,
      confirmWithinMs: guardMs,
    }))
    t.like(watches.toReversed(), expected, `the guarded changes on ${node.id}`)
  }

  /** The map is large enough for its command to be compressed. */
  async assertReplicates(t: ExecutionContext, writer: Machine, reader: Machine): Promise<void> {
    const map = randomMap(150)
    await writer.call('PUT', '/maps/extra', map, true)
    await reader.call('GET', '/config?consistency=linearizable')
    t.like(await reader.call('GET', '/maps/extra/lookup?key=149'), { entry: map.entries[149] })
    await reader.call('DELETE', '/maps/extra', undefined, true)
  }
}

/** Each entry has 768 random bytes. */
function randomMap(length: number): { key: string; entries: object[] } {
  const entries = Array.from({ length }, (_, at) => ({ exact: String(at), value: randomBytes(768).toString('base64') }))
  return { key: '$path', entries }
}

type Disk = NonNullable<CacheView['nodes'][number]['disk']>

/** Waits until the disk cache of every node is ready, and returns them by node. */
function readyDisks(node: Machine): Promise<Map<string, Disk>> {
  return until('the disk caches to be ready', async () => {
    const { nodes, missing } = await node.call<CacheView>('GET', '/cache')
    if (missing.length > 0 || nodes.some(({ disk }) => disk?.state !== 'ready'))
      throw new Error(JSON.stringify({ nodes, missing }))
    return new Map(nodes.map((one) => [one.node, one.disk!]))
  })
}

/** The body of a response, on a new connection. Waits while the VIP or an archive is not ready. */
function get(to: { address: string; port: number }, path: string, headers: object = {}): Promise<string> {
  return until(`a response for ${path}`, async () => {
    const options = { headers: { ...headers, connection: 'close' }, signal: AbortSignal.timeout(10_000) }
    const response = await fetch(`http://${to.address}:${to.port}${path}`, options)
    const body = await response.text()
    return response.status !== 503 && body
  })
}
