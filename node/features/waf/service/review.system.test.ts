/** A review with real workers and engines: from the traffic of a user and a scanner to a site that blocks. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { atOnce } from '../../../base/slices/steps.ts'
import { startServiceProxy } from '../../../services/testing/service-proxy.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { review } from '../review/review.ts'
import { WafService } from './service.ts'
import { wafTest } from './testing.ts'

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
  const work = (id: number): Promise<number[]> => {
    const note = { cells: Array.from({ length: id }, () => ({ source: script })), title: "1' or 1=1 --" }
    return Promise.all([
      send('GET /', [cookie]),
      send(`POST /notes/${id}`, [cookie, json], JSON.stringify(note)),
      send(`PUT /files/${id}`, [cookie], '\0<?php ../'.repeat(500)),
      send(`PROPFIND /dav/${id}`, [cookie]),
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
    return passed + sources.flatMap(({ groups }) => groups).length === 7
  })
  const exclusions = atOnce(review(await evidence(), [])).proposals.map(({ exclusion }) => exclusion)
  t.deepEqual(exclusions, [
    { freeText: 'arg:json.cells.*.source', pathPattern: '/notes/*' },
    { freeText: 'arg:json.title', pathPattern: '/notes/*' },
    { files: true, pathPattern: '/files/*' },
    { rule: 911_100, pathPattern: '/dav/*' },
    { profile: 'git' },
  ])
  t.deepEqual(await service.preload({ ruleSets: [''], exclusions }), [])
  await configure({ mode: 'block', exclusions })
  t.deepEqual(await work(30), [200, 200, 200, 200, 200])
  t.deepEqual(await scan(), [403, 403])
})
