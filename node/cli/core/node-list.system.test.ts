/** `--server` with several nodes. Each node is a TLS front of the same API, and can fail at a chosen request. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { request as forward } from 'node:http'
import { createServer } from 'node:https'
import { type AddressInfo, createServer as createTcpServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ExecutionContext } from 'ava'
import { authorityAt, credentialsFrom } from '../../../consensus/testing/certificates.ts'
import { document, pool, putConfig, test, type World } from '../../api/testing/api.ts'
import { passwords, userNames } from '../../api/testing/node.ts'
import { runCli } from '../program.ts'

type Test = ExecutionContext<World>
/** `dies` and `hangs`: after the request was executed, and for good. */
type Fault = 'dies' | 'hangs' | 'no-quorum' | 'slow' | undefined

const own = authorityAt(0).then((authority) => credentialsFrom(authority))
const foreign = authorityAt(0).then((authority) => credentialsFrom(authority))

async function startNode(t: Test, faultOf: (line: string) => Fault = () => undefined, credentials = own) {
  const { ca, certificate, key } = await credentials
  const seen: string[] = []
  let isHung = false
  const server = createServer({ cert: certificate + ca, key }, async (request, response) => {
    const { method, url, headers } = request
    if (isHung) return
    const line = `${method} ${url!.replace('/api/v1', '')}`
    seen.push(line)
    const fault = faultOf(line)
    if (fault === 'slow') await sleep(3500)
    if (fault === 'no-quorum')
      return void response.writeHead(503, { 'content-type': 'application/json' }).end('{"code":"no-quorum"}')
    const [reply] = await once(request.pipe(forward(t.context.api.url + url, { method, headers })), 'response')
    if (fault === 'dies') stop()
    else if (fault === 'hangs') isHung = true
    else return void reply.pipe(response.writeHead(reply.statusCode, reply.headers))
    reply.resume()
  }).listen(0, '127.0.0.1')
  const stop = () => server.close().closeAllConnections()
  await once(server, 'listening')
  t.teardown(stop)
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, seen, stop }
}

async function prepare(t: Test) {
  const { directory, token } = t.context
  const members = [...pool.members, { name: 'b', address: '192.0.2.11', port: 8080 }]
  await putConfig(t.context, { ...document, pools: [{ ...pool, members }] }, '"1"')
  writeFileSync(join(directory, 'ca.pem'), (await own).ca)
  const withToken = { HAECHI_TOKEN: await token('administrator') }
  return async (line: string, nodes: readonly { url: string }[], more: object = withToken) => {
    let output = ''
    const write = (text: string) => (output += text)
    const env = { HOME: directory, HAECHI_SERVER: nodes.map(({ url }) => url).join(','), ...more }
    const terminal = { out: write, err: write, env, interactive: false, colour: false, cwd: directory }
    return `${await runCli([...line.split(' '), '--ca', 'ca.pem'], terminal as never)} ${output}`
  }
}

const failsAt = (start: string, fault: Fault) => (line: string) => (line.startsWith(start) ? fault : undefined)

test('a command skips a node that refuses connections, is silent, or has a certificate of another CA', async (t) => {
  const haechi = await prepare(t)
  const [dead, stranger, good] = [await startNode(t), await startNode(t, undefined, foreign), await startNode(t)]
  const listener = createTcpServer((socket) => socket.resume().on('error', () => undefined)).listen(0, '127.0.0.1')
  await once(listener, 'listening')
  t.teardown(() => void listener.close())
  const silent = { url: `https://127.0.0.1:${(listener.address() as AddressInfo).port}` }
  dead.stop()
  const startMs = performance.now()
  t.regex(await haechi('pool list', [dead, silent, stranger, good]), /^0 warning: .*ECONNREFUSED.*; using [^]*web/)
  t.regex(await haechi('token create ci --role viewer', [silent, dead, stranger, good]), /^0 [^]*haechi_/)
  t.true(performance.now() - startMs < 20_000)
  t.deepEqual(stranger.seen, [])
  t.regex(await haechi(`pool list --server ${good.url} --server ${dead.url}`, []), /^0 POOL/)
  t.regex(await haechi('pool list', [dead, stranger]), /^1 error: no node responds\n.*ECONNREFUSED.*\n.*certificate/)
})

for (const fault of ['dies', 'hangs'] as const) {
  test(`a change whose node ${fault} before it responds is applied once, and succeeds`, async (t) => {
    const haechi = await prepare(t)
    const nodes = [await startNode(t, failsAt('PUT', fault)), await startNode(t)]
    t.regex(await haechi('member weight web/a 7', nodes), /^0 [^]*has the weight 7 \(revision 3\)/)
    t.is(t.context.node.state().revision, 3)
  })
}

test('a write without an Idempotency-Key whose node dies is reported as unknown, and is not repeated', async (t) => {
  const haechi = await prepare(t)
  for (const count of [1, 2]) {
    const nodes = [await startNode(t, failsAt('POST', 'dies')), await startNode(t)]
    t.regex(await haechi(`token create ci${count} --role viewer`, nodes.slice(0, count)), /^1 .*may or may not have/)
    t.deepEqual(nodes[1]!.seen, [])
  }
})

test('a lost change is reported as unknown when no other node responds', async (t) => {
  const haechi = await prepare(t)
  const nodes = [await startNode(t, failsAt('PUT', 'dies')), await startNode(t)]
  nodes[1]!.stop()
  t.regex(await haechi('member weight web/a 7', nodes), /^1 [^]*may or may not have/)
})

test('a write waits until the remaining node has a quorum, and a slow node is not left', async (t) => {
  const haechi = await prepare(t)
  let refusals = 3
  const electing = await startNode(t, (line) => (line.startsWith('POST') && refusals-- > 0 ? 'no-quorum' : undefined))
  const dead = await startNode(t)
  dead.stop()
  t.regex(await haechi('token create ci --role viewer', [electing, dead]), /^0 /)
  const nodes = [await startNode(t, failsAt('PUT', 'slow')), await startNode(t)]
  t.regex(await haechi('member weight web/a 7', nodes), /^0 web/)
  t.deepEqual(nodes[1]!.seen, [])
})

test('a sign-in at one node is used for the others', async (t) => {
  const haechi = await prepare(t)
  const [dead, first, second] = [await startNode(t), await startNode(t), await startNode(t)]
  dead.stop()
  const password = { HAECHI_PASSWORD: passwords.viewer }
  t.regex(await haechi(`login --user ${userNames.viewer}`, [dead, first, second], password), /^0 Signed in/)
  first.stop()
  t.regex(await haechi('pool list', [first, second], {}), /^0 [^]*web/)

  await haechi(`login --user ${userNames.operator}`, [first, second], { HAECHI_PASSWORD: passwords.operator })
  t.regex(await haechi('member weight web/a 7', [first, second], {}), /^0 /, 'the newest sign-in counts')
  t.regex(await haechi(`logout --server ${first.url},${second.url}`, [], {}), /Signed out of .* and /)
  t.regex(await haechi('pool list', [first, second], {}), /^1 /)
})

test('several nodes are refused without TLS, and for a command that acts on one node', async (t) => {
  const haechi = await prepare(t)
  const nodes = [await startNode(t), await startNode(t)]
  t.regex(await haechi('pool list', [...nodes, { url: 'http://node.invalid' }]), /^2 .*unencrypted/)
  t.regex(await haechi('quorum serve-alone --yes', nodes), /^2 .*acts on one node/)
  t.deepEqual([nodes[0]!.seen, nodes[1]!.seen], [[], []])
})

test('bug: findings --server ADDRESS filters the findings, instead of naming the node', async (t) => {
  const haechi = await prepare(t)
  const node = await startNode(t)
  t.regex(await haechi('findings --server 192.0.2.10', [node]), /^0 /)
  t.regex(await haechi(`--server ${node.url} findings --server 192.0.2.10:8080`, []), /^0 /)
  t.deepEqual(node.seen, ['GET /findings?server=192.0.2.10', 'GET /findings?server=192.0.2.10%3A8080'])
})
