/** The xDS example on a real cluster, with a real gRPC client that behaves like `xds-client.ts`. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Server, ServerCredentials, type handleUnaryCall } from '@grpc/grpc-js'
import type { ExecutionContext } from 'ava'
import { parse } from 'yaml'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import type { XdsView } from '../../node/features/xds/api-schemas.ts'
import { untilWith } from '../../testing/until.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { startProgram } from './programs.ts'
import { logTime } from '../../testing/logged-times.ts'

export const until = untilWith({ everyMs: 100, retriesErrors: true })
export const example = () => parse(readFileSync(join(import.meta.dirname, '../../docs/examples/xds.yaml'), 'utf8'))

/** With this many calls, 3 points of a 90/10 split are 5.5 standard deviations. */
const sampleSize = 3000
/** The first 20 have the canary header, and the others let the client connect to all members. */
const warmUpCalls = 200

interface Call {
  readonly member: string
  readonly startEpochMs: number
}

export async function apply(cluster: LoopbackCluster, node: string, document: object): Promise<void> {
  await until('the document is applied', async () => {
    const { revision } = (await cluster.api(node, 'GET', '/config')).body as { revision: number }
    const { status, body } = await cluster.api(node, 'PUT', '/config', document, { 'if-match': `"${revision}"` })
    if (status !== 200) throw new Error(JSON.stringify(body))
    return true
  })
}

export function nodesAre(
  cluster: LoopbackCluster,
  node: string,
  isMet: (nodes: XdsView['nodes']) => boolean,
): Promise<XdsView['nodes']> {
  return until(String(isMet), async () => {
    const { nodes } = (await cluster.api(node, 'GET', '/xds')).body as XdsView
    if (!isMet(nodes)) throw new Error(`${JSON.stringify(nodes).slice(0, 2000)}\n${cluster.log}`)
    return nodes
  })
}

function startMember(t: ExecutionContext, member: string, calls: Call[]): Promise<number> {
  const server = new Server()
  const handle: handleUnaryCall<string, string> = ({ request }, respond) =>
    respond(null, calls.push({ member, startEpochMs: Number(request) }) < warmUpCalls + sampleSize ? '0' : '10')
  server.register('/shop.Orders/Get', handle, (text) => Buffer.from(text), String, 'unary')
  t.teardown(() => server.forceShutdown())
  return promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure())
}

/** The example with its members, and TLS on port 18001. */
export async function startSite(t: ExecutionContext) {
  t.timeout(300_000)
  const cluster = new LoopbackCluster('127.0.0.1')
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const document = example()
  const calls: Call[] = []
  for (const pool of document.pools)
    for (const member of pool.members) member.port = await startMember(t, member.name, calls)
  const issuer = await makeCertificate('xDS CA', { ca: true })
  const leaf = await makeCertificate('xds', { issuer, names: ['127.0.0.11', '127.0.0.12'] })
  const caFile = join(cluster.directory, 'ca.pem')
  writeFileSync(caFile, issuer.pem)
  await until(
    'the certificate is stored',
    async () =>
      (await cluster.api('node1', 'PUT', '/certificates/xds', { certificate: leaf.pem, key: leaf.keyPem })).status <
      300,
  )
  Object.assign(document.xds, { port: 18_001, certificate: 'xds' })
  await apply(cluster, 'node1', document)
  await nodesAre(cluster, 'node1', (nodes) => nodes.filter(({ state }) => state === 'serving').length === 2)
  return {
    cluster,
    document,
    calls,
    caFile,
    async startClient(command: string, args: readonly string[], ...flags: string[]) {
      const { code, output } = await cluster.haechi('node1', 'xds', 'bootstrap', 'orders', ...flags)
      t.is(code, 0, output)
      const audit = JSON.stringify((await cluster.api('node1', 'GET', '/audit')).body)
      t.regex(audit, /credential apps, in a bootstrap file for pool orders/, 'printing a token is audited')
      t.false(audit.includes(Object.values<string>(JSON.parse(output).node.metadata)[0]!))
      const env = { GRPC_XDS_BOOTSTRAP_CONFIG: output, NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] }
      return startProgram(t, command, args, { env })
    },
  }
}

type Site = Awaited<ReturnType<typeof startSite>>

/** Checks the split, a drain, and the loss of the client's xDS node, `losses` times. */
export async function checkClient(
  t: ExecutionContext,
  site: Site,
  command: string,
  args: readonly string[],
  losses = 1,
): Promise<void> {
  const { cluster, calls } = site
  const client = await site.startClient(command, args, '--plaintext')
  for (let count = warmUpCalls; count <= warmUpCalls + sampleSize; count += 500)
    await client.until(`${count} calls`, () => calls.length >= count)
  t.true(calls.slice(0, 20).every(({ member }) => member === 'canary'))
  const sample = calls.slice(warmUpCalls, warmUpCalls + sampleSize)
  const percent = (name: string): number => (100 * sample.filter(({ member }) => member === name).length) / sampleSize
  t.log(`one, two, canary: ${['one', 'two', 'canary'].map((name) => percent(name).toFixed(1)).join(', ')}%`)
  t.true(Math.abs(percent('canary') - 10) <= 3)
  t.true(Math.abs(percent('one') - 60) <= 6)

  logTime(t, 'last call to a drained member', await drainAndEnable(site, 'node1'))

  // A second round moves the client to a node that has just started.
  for (let round = 0; round < losses; round++) {
    const nodes = await nodesAre(
      cluster,
      'node1',
      (all) =>
        all.filter(({ state }) => state === 'serving').length === 2 &&
        all.some(({ clients }) => clients[0]?.state === 'synced'),
    )
    const [other, serving] = nodes.toSorted((a, b) => a.clientCount - b.clientCount)
    await cluster.kill(serving!.node)
    await drainAndEnable(site, other!.node)
    if (round + 1 < losses) await cluster.start(serving!.node)
  }
  t.notRegex(client.output(), /FAILED/)
  await client.stop()
}

/** Returns how long after the API's response the last call to the drained member began. */
async function drainAndEnable({ cluster, document, calls }: Site, node: string): Promise<number> {
  const [member] = document.pools[0].members
  const isToMember = (call: Call): boolean => call.member === member.name
  member.state = 'drain'
  await apply(cluster, node, document)
  const drainedEpochMs = Date.now()
  await until(
    'the member gets no calls',
    () => calls.at(-50)!.startEpochMs > drainedEpochMs + 1000 && !calls.slice(-50).some(isToMember),
  )
  const last = calls.findLast(isToMember)!
  member.state = 'enabled'
  await apply(cluster, node, document)
  await until('the member gets calls again', () => calls.findLast(isToMember) !== last)
  return last.startEpochMs - drainedEpochMs
}
