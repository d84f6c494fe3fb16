/** A review with real workers and engines: from the traffic of a user and a scanner to a site that blocks. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { atOnce } from '../../../base/slices/steps.ts'
import { startServiceProxy } from '../../../services/testing/service-proxy.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { review } from '../review/review.ts'
import { convert } from '../../../import/import.ts'
import { validateDocument } from '../../../config/validate.ts'
import { withExclusion } from '../add-exclusion.ts'
import { findSite } from '../review/site.ts'
import { tuned } from '../review/tuning.ts'
import { WafService } from './service.ts'
import { wafTest } from './testing.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

const formType = 'application/x-www-form-urlencoded'
const script = '<script>alert(1)</script>'

wafTest("after one review, the user's next requests pass at once, and the scanner's are blocked", async (t) => {
  const member = createServer((request, response) => void request.resume().on('end', () => response.end()))
  await once(member.listen(0, '127.0.0.1'), 'listening')
  const proxy = await startServiceProxy(2)
  t.teardown(async () => {
    await proxy.stop()
    member.close().closeAllConnections()
  })
  const configure = (own: object) => {
    const waf = { inspectionTimeout: '60s', maxInspectedBytes: 4096, ...own }
    return proxy.test.apply(proxy.test.document([member.address().port], { listener: { waf } }))
  }
  const send = async (line: string, headers: string[] = [], body = ''): Promise<number> => {
    const all = ['Host: blog.test', 'Connection: close', 'User-Agent: Mozilla/5.0', `Content-Length: ${body.length}`]
    const response = await proxy.test.once([`${line} HTTP/1.1`, ...all, ...headers, '', body].join('\r\n'))
    return Number(response.slice(9, 12))
  }
  const [cookie, json] = ['Cookie: session=1', 'Content-Type: application/json']
  const mail = (fields: string): Promise<number> =>
    send('POST /mail/', [cookie, `Content-Type: ${formType}`], `text=${'word+'.repeat(1000)}&${fields}`)
  const work = (id: number): Promise<number[]> => {
    const note = { cells: Array.from({ length: id }, () => ({ source: script })), title: "1' or 1=1 --" }
    return Promise.all([
      send('GET /', [cookie]),
      send(`POST /notes/${id}`, [cookie, json], JSON.stringify(note)),
      send(`PUT /files/${id}`, [cookie], '\0<?php ../'.repeat(500)),
      mail('to=anna'),
      send(`PROPFIND /dav/user${id}/calendar${id}/`, [`Authorization: Basic ${btoa(`user${id}:secret`)}`]),
      send('POST /a.git/git-upload-pack', [cookie, 'Content-Type: application/x-git-upload-pack-request'], '0000'),
    ])
  }
  const scan = (): Promise<number[]> =>
    Promise.all([send('GET /?file=../../etc/passwd'), send('POST /notes/1', [json], JSON.stringify({ tag: script }))])

  await configure({ mode: 'detect' })
  await work(25)
  t.deepEqual(await scan(), [200, 200])
  const service = proxy.services.get(WafService)
  const evidence = async () => (await service.evidence(['web/'])).items
  await until('all requests are recorded', async () => {
    const [{ passed, sources }] = await evidence()
    return passed + sources.flatMap(({ groups }) => groups).length === 8
  })
  const exclusions = atOnce(review(await evidence(), [])).proposals.map(({ exclusion }) => exclusion)
  t.deepEqual(exclusions, [
    { freeText: 'arg:json.cells.*.source', pathPattern: '/notes/*' },
    { freeText: 'arg:json.title', pathPattern: '/notes/*' },
    { files: true, method: 'PUT', pathPattern: '/files/*' },
    { rule: 911_100, pathPattern: '/dav/*', method: 'PROPFIND' },
    { maxInspectedBytes: 32_768, method: 'POST', contentType: formType, path: '/mail/' },
    { profile: 'git' },
  ])
  t.deepEqual(await service.preload({ ruleSets: [''], exclusions }), [])
  await configure({ mode: 'block', exclusions })
  t.deepEqual(await work(30), [200, 200, 200, 200, 200, 200])
  t.is(await mail(`to=${encodeURIComponent(script)}`), 403, 'the end of a large form is inspected')
  t.is(await mail(`to=${'a'.repeat(32_768)}`), 413)
  t.deepEqual(await scan(), [403, 403])

  const refused = await until('the refusals are recorded', async () => {
    const [{ passed, sources }] = await service.refusals(['web/'])
    const groups = sources.flatMap((source) => source.groups)
    return groups.length === 4 && { passed, bodies: groups.map(({ shape }) => shape.body).sort() }
  })
  t.deepEqual(refused, { passed: 6, bodies: ['inspected', 'inspected', 'none', 'oversized'] })
  t.is(atOnce(review(await evidence(), [])).proposals.length, exclusions.length, 'refusals change no proposal')

  const signIn = (fields: Record<string, string>): Promise<number> =>
    send('POST /login', [`Content-Type: ${formType}`], new URLSearchParams(fields).toString())
  const passwords = ['il0veGrandpa!@#', 'P@ssw0rd!@#$%^&*()', "' OR 1=1 !@#", script]
  t.deepEqual(await Promise.all(passwords.map((password) => signIn({ password }))), [200, 200, 403, 403])
  const scope = 'email+profile+https://www.googleapis.com/auth/userinfo.profile+openid'
  const scopes = [scope, scope.replace(/[:/]/g, encodeURIComponent), `${scope}+/etc/passwd`, '/root/.profile']
  const callback = (text: string) =>
    send(`GET /callback?state=a&code=4%2F0A&scope=${text}`, ['Sec-Fetch-Site: cross-site'])
  t.deepEqual(await Promise.all(scopes.map(callback)), [200, 200, 403, 403])
})

wafTest('bug: a review of an imported site blocks attacks on all its paths, and on no other site', async (t) => {
  const member = createServer((_request, response) => void response.end())
  await once(member.listen(0, '127.0.0.1'), 'listening')
  const proxy = await startServiceProxy(1)
  t.teardown(async () => {
    await proxy.stop()
    member.close().closeAllConnections()
  })
  const pass = `proxy_pass http://127.0.0.1:${member.address().port};`
  const detect = `modsecurity on; modsecurity_rules 'Include /usr/share/modsecurity-crs/owasp-crs.load';`
  const { pools, listeners } = convert(
    `http {
      server { listen 80; server_name shop.test;
        location / { ${pass} } location /api/ { ${pass} } location ~ [.]php$ { ${pass} }
        location /admin/ { ${detect} ${pass} } }
      server { listen 80; server_name blog.test; location / { ${pass} } } }`,
    'nginx',
  ).document
  const { name, address, port } = proxy.test.document([]).listeners[0]
  const routes = listeners[0].routes.map((one) =>
    one.waf ? { ...one, waf: { ...one.waf, inspectionTimeout: '60s' } } : one,
  )
  const { document } = validateDocument({ pools, listeners: [{ ...listeners[0], name, address, port, routes }] })
  const statuses = (host: string, field = 'q'): Promise<number[]> =>
    Promise.all(
      ['/', '/api/a', '/a.php', '/admin/a'].map(async (path) => {
        const line = `GET ${path}?${field}=${encodeURIComponent(script)} HTTP/1.1`
        return Number((await proxy.test.once(`${line}\r\nHost: ${host}\r\nConnection: close\r\n\r\n`)).slice(9, 12))
      }),
    )
  const site = findSite(expandedOf(document), { host: 'shop.test' })
  const route = routes.find(({ paths }) => paths?.[0]?.startsWith('/api')).name
  const blocking = tuned(revisionOf(document), site, { exclusions: [{ freeText: 'arg:text' }], block: true })
  t.is(blocking.sites?.length, 1)
  await proxy.test.apply(
    withExclusion(revisionOf(blocking), { listener: name, route, exclusion: { freeText: 'arg:code' } }),
  )
  await until(
    'the engine is ready',
    async () => (await proxy.services.get(WafService).status()).items[0]?.state === 'ready',
    60_000,
  )
  t.deepEqual(await statuses('shop.test'), [403, 403, 403, 403])
  t.deepEqual(await statuses('shop.test', 'text'), [200, 200, 200, 200])
  t.deepEqual(await statuses('shop.test', 'code'), [403, 200, 403, 403])
  t.deepEqual(await statuses('blog.test'), [200, 200, 200, 200])
})
