/** Apache's mod_dav and nginx's dav module behind TLS termination, a path rewrite, the cache and compression. */
import { once } from 'node:events'
import { chmodSync, existsSync, mkdirSync, utimesSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ExecutionContext } from 'ava'
import { runApache } from './apache.ts'
import { authority, https, startSites } from './http2/sites.ts'
import { startNginx } from './nginx.ts'
import { scratchDirectory, testWith } from './programs.ts'

const shared = { cache: { ttl: [{ freshFor: '1h' }] }, compression: { minBytes: 1, backOff: false } }
const routes = [
  { name: 'locked', paths: ['/files/locked'], respond: { status: 403 } },
  { name: 'files', paths: ['/files'], pool: 'dav', rewrite: { prefix: '/dav' } },
]

/** A document root with the writable folder `dav`. */
function createRoot(t: ExecutionContext): string {
  const root = scratchDirectory(t)
  mkdirSync(join(root, 'dav'))
  for (const folder of [root, join(root, 'dav')]) chmodSync(folder, 0o777)
  return root
}

/**
 * Starts Haechi in front of a member, and checks COPY, MOVE and DELETE. Resolves with a client for paths below
 * `/files`.
 */
async function checkTransfers(t: ExecutionContext, root: string, port: number) {
  const { dav: origin } = await startSites(t, 'net', {
    dav: { members: [port], listener: { ...https, ...shared, routes } },
  })
  const send = async (method: string, path: string, headers: Record<string, string> = {}, body?: string) => {
    const sent = request(`${origin}/files${path}`, { method, headers, ca: authority.pem, agent: false }).end(body)
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    return { status: response.statusCode!, headers: response.headers, body: await text(response) }
  }
  const transfer = async (method: string, from: string, to: string): Promise<number> =>
    (await send(method, from, { Destination: `${origin}/files${to}` })).status
  /** Reads twice, so that the response is in the cache afterwards. */
  const read = async (path: string): Promise<string> => {
    const { body } = await send('GET', path)
    t.regex(String((await send('GET', path)).headers['cache-status']), /; hit/)
    return body
  }
  for (const name of ['a', 'b', 'c']) {
    await send('MKCOL', `/${name}/`)
    await send('PUT', `/${name}/my%20file`, {}, name)
    t.is(await read(`/${name}/my%20file`), name)
  }
  t.is(await transfer('COPY', '/a/my%20file', '/b/my%20file'), 204)
  t.is(await read('/b/my%20file'), 'a')
  t.true([201, 204].includes(await transfer('MOVE', '/c/', '/b/')))
  t.deepEqual([await read('/b/my%20file'), (await send('GET', '/c/my%20file')).status], ['c', 404])
  t.is((await send('DELETE', '/b/')).status, 204)
  t.is((await send('GET', '/b/my%20file')).status, 404)
  for (const to of ['/locked', '/../locked']) t.is(await transfer('COPY', '/a/my%20file', to), 403)
  t.false(existsSync(join(root, 'dav/locked')) || existsSync(join(root, 'locked')))
  return { send, origin }
}

testWith('nginx')('nginx: COPY, MOVE and DELETE work, and leave nothing outdated in the cache', async (t) => {
  const root = createRoot(t)
  const { port } = await startNginx(t, `root ${root}; dav_methods PUT DELETE MKCOL COPY MOVE;`)
  await checkTransfers(t, root, port)
})

testWith('apache2')('Apache: the same, and the tag of a compressed response guards a write', async (t) => {
  const root = createRoot(t)
  const directives = `DavLockDB ${root}/locks\nForceType text/plain\n<Location /dav>\nDav On\n</Location>`
  const { send, origin } = await checkTransfers(t, root, await runApache(t, root, ['dav', 'dav_fs'], directives))
  /** Apache's tag is weak while the file is less than a second old. */
  const tagAt = async (modifiedSeconds: number): Promise<string> => {
    await send('PUT', '/page', {}, 'text')
    utimesSync(join(root, 'dav/page'), modifiedSeconds, modifiedSeconds)
    const { headers } = await send('GET', '/page', { 'Accept-Encoding': 'gzip' })
    t.is(headers['content-encoding'], 'gzip')
    return headers.etag!
  }
  const write = async (headers: Record<string, string>): Promise<number> =>
    (await send('PUT', '/page', headers, 'changed')).status
  for (const conditionOf of [
    (tag: string) => ({ 'If-Match': tag }),
    (tag: string) => ({ If: `<${origin}/files/page> ([${tag}])` }),
  ]) {
    const condition = conditionOf(await tagAt(1e9))
    t.deepEqual([await write(condition), await write(condition)], [204, 412])
  }
  const tag = await tagAt(1e9)
  t.is(await write({ 'If-None-Match': tag }), 412)
  t.like(await send('GET', '/page', { Range: 'bytes=2-', 'If-Range': tag }), { status: 200, body: 'text' })
  t.is(await write({ 'If-Match': await tagAt(Date.now() / 1000 + 3600) }), 412)
})
