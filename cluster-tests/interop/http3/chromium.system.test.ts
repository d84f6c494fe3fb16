/** Chromium as an HTTP/3 client of Haechi with two workers. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { report, sha256, type Received } from '../http2/member.ts'
import { authority, pairs } from '../http2/sites.ts'
import { testWith } from '../programs.ts'
import { emptyPage, launchWithQuic, openTab } from './browser.ts'
import { http3Needs, respondTogether, startSite } from './site.ts'
import { demand } from '../../../testing/demands.ts'

demand('whole-core')

const streams = 100
const uploadBytes = 8 * 1024 * 1024
const upload = `fetch('/in', { method: 'POST', body: new Blob([new Uint8Array(${uploadBytes}).map((_, at) => at % 251)]) })
  .then((response) => response.json())`
const earlyUpload = `fetch('/early', { method: 'POST', body: new Blob([new Uint8Array(2_000_000)]) })
  .then((response) => response.text())`
const paths = Array.from({ length: streams }, (_, index) => `/parallel/${index}`)
const parallel = `Promise.all(${JSON.stringify(paths)}.map((path) => fetch(path).then((response) => response.text())))`

testWith('chromium', ...http3Needs)(
  'Chromium: a GET, a large upload, an early response, 100 parallel streams, and a live certificate swap',
  async (t) => {
    const together = respondTogether(streams)
    const { port, origin, haechi, certificates } = await startSite(t, 'net', (request, response) => {
      if (request.url === '/')
        response.writeHead(200, { 'content-type': 'text/html', 'set-cookie': ['a=1', 'b=2'] }).end(emptyPage)
      else if (request.url?.startsWith('/parallel/')) together(request, response)
      else if (request.url === '/early') response.writeHead(403).end('early')
      else report(request, response)
    })
    const renewed = await authority.issue('local', ['local.test'], { subject: 'renewed' })
    const browser = await launchWithQuic(t, port, [pairs.local.chain, renewed.chain])
    const { page, responses } = await openTab(browser)

    const first = await page.goto(origin)
    t.is(first?.status(), 200)
    t.like(await first?.securityDetails(), { protocol: 'QUIC', subjectName: '127.0.0.1' })
    // Chromium sends each cookie as a field of its own (RFC 9114 §4.2.1).
    t.like(await page.evaluate<Received>(upload), {
      headers: { cookie: 'a=1; b=2', host: `local.test:${port}`, 'x-forwarded-proto': 'https' },
      bytes: uploadBytes,
      sha256: sha256(new Uint8Array(uploadBytes).map((_, at) => at % 251)),
    })
    t.is(await page.evaluate(earlyUpload), 'early')
    t.deepEqual(await page.evaluate(parallel), paths)

    writeFileSync(join(certificates, 'local.pem'), renewed.chain + renewed.key)
    haechi.process.kill('SIGHUP')
    await haechi.until('the certificates are replaced', () =>
      ['certificates read again', 'configuration reloaded'].every((line) => haechi.output().includes(line)),
    )
    const later = await (await openTab(browser)).page.goto(origin)
    t.like(await later?.securityDetails(), { protocol: 'QUIC', subjectName: 'renewed' })
    t.is(await page.evaluate(`fetch('/old').then((response) => response.status)`), 200)

    await haechi.until('all responses are reported', () => responses.length === streams + 4)
    t.deepEqual(new Set(responses.map(({ protocol }) => protocol)), new Set(['h3']))
  },
)
