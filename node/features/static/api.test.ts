/** Archives and directories through the API: roles, bad archives and the route tester. */
import { buffer } from 'node:stream/consumers'
import { pack } from 'tar-stream'
import { call, document, listener, test, type World } from '../../api/testing/api.ts'
import type { UserRole } from '../../state/types.ts'

type Header = Parameters<ReturnType<typeof pack>['entry']>[0]

const upload = (world: World, ...headers: Header[]): Promise<string> => uploadWith(world, '', ...headers)

async function uploadWith(world: World, query: string, ...headers: Header[]): Promise<string> {
  const archive = pack()
  for (const header of headers) archive.entry(header, '')
  archive.finalize()
  const response = await fetch(`${world.api.url}/api/v1/files/site${query}`, {
    method: 'PUT',
    headers: { 'content-type': 'application/octet-stream', authorization: `Bearer ${await world.token('operator')}` },
    body: new Uint8Array(await buffer(archive)),
  })
  return `${response.status} ${await response.text()}`
}

async function putRoutes(world: World, role: UserRole, ...routes: object[]): Promise<number> {
  const body = { ...document, listeners: [{ ...listener, routes }] }
  const token = await world.token(role)
  const headers = { 'if-match': (await call(world.api, 'GET', '/config', { token })).headers.get('etag')! }
  return (await call(world.api, 'PUT', '/config', { token, body, headers })).status
}

test('an archive is checked, and cannot be removed while a route uses it', async (t) => {
  const world = t.context
  const route = { name: 'site', static: { archive: 'site' } }
  t.is(await putRoutes(world, 'operator', route), 422)
  for (const name of ['../a', '/a', 'a'.repeat(513)]) t.regex(await upload(world, { name }), /relative path/)
  for (const type of ['symlink', 'link', 'fifo'] as const)
    t.regex(await upload(world, { name: 'a', type, linkname: 'b' }), /not a regular file/)
  t.regex(await upload(world, { name: 'a' }, { name: 'a/b' }), /both a file and a directory/)
  t.regex(await upload(world, { name: 'a', type: 'directory' }), /no files/)
  const deep = Array.from({ length: 51 }, (_, i) => ({ name: `${i}${'/a'.repeat(200)}` }))
  t.regex(await upload(world, ...deep), /more than 10,?000/)
  t.regex(await upload(world, { name: './a' }, { name: 'b', type: 'link', linkname: './a' }), /^201.*static-site/)
  t.is(await putRoutes(world, 'operator', route), 200)
  const token = await world.token('operator')
  t.is((await call(world.api, 'DELETE', '/files/site', { token })).status, 409)
  const tested = await call(world.api, 'POST', '/route-test', { token, body: { listener: listener.name, host: 'a' } })
  t.like(tested.body, { action: 'static', route: 'site', filters: [{ name: 'static' }] })
})

test('bug: an upload that loses the home page is a hard effect', async (t) => {
  const world = t.context
  const good = [{ name: 'dist/index.html' }, { name: 'dist/404.html' }]
  const bad = [{ name: 'package.json' }, good[0]!, { name: '404.html' }]
  t.regex(await upload(world, ...good), /^201/)
  const route = { name: 'site', static: { archive: 'site', fallback: '/404.html', status: 404 } }
  t.is(await putRoutes(world, 'operator', route), 200)
  t.regex(await upload(world, { name: 'README.md' }, ...good), /^200(?!.*effects)/)
  t.regex(await upload(world, good[0]!), /^409.*has no \/404\.html/)
  const refusal = await upload(world, ...bad)
  t.regex(refusal, /^409.*hard-effects.*has no \/index\.html, so route site /)
  const [id] = /requests-refused-\w+/.exec(refusal)!
  t.regex(await uploadWith(world, `?accept=${id}`, ...bad), /^200.*"isAccepted":true/)
  t.regex(await upload(world, ...good), /^200(?!.*effects)/)
})

test('only administrators decide which directories are served', async (t) => {
  const world = t.context
  const route = { name: 'site', static: { directory: '/srv/www' } }
  t.is(await putRoutes(world, 'operator', route), 403)
  t.is(await putRoutes(world, 'administrator', route), 200)
  for (const change of [{ directory: '/srv' }, { dotFiles: true }])
    t.is(await putRoutes(world, 'operator', { ...route, static: { ...route.static, ...change } }), 403)
  t.is(await putRoutes(world, 'operator', { name: 'api', paths: ['/api'], pool: 'web' }, route), 200)
})
