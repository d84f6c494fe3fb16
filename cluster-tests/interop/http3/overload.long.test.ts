/** Real HTTP/3 clients of workers that are behind, because a script computes for each request. */
import { randomBytes } from 'node:crypto'
import { report, sha256 } from '../http2/member.ts'
import { testWith } from '../programs.ts'
import { emptyPage, launchWithQuic, openTab } from './browser.ts'
import { gtlsclient, noError } from './gtlsclient.ts'
import { address, http3Needs, startSite } from './site.ts'

const source = `export function onRequest(request: ProxyRequest): void {
  let sum = 0
  for (let i = 0; i < 20000; i++) sum ^= i
  request.headers.set('x-sum', String(sum))
}`
const costly = { listener: { scripts: ['costly'] }, document: { scripts: [{ name: 'costly', source }] } }
const paths = Array.from({ length: 100 }, (_, index) => `/${index}`)
const impatientRequests = `Promise.allSettled(Array.from({ length: 100 }, () =>
  fetch('/impatient', { method: 'POST', signal: AbortSignal.timeout(1000) })))
  .then((results) => results.map(({ value, reason }) => value?.status ?? reason.name))`

testWith(
  'gtlsclient',
  'chromium',
  ...http3Needs,
)(
  'under overload, 4,000 uploads arrive whole, and a browser that cancels its requests keeps its connection',
  async (t) => {
    const { port, origin, haechi } = await startSite(
      t,
      'net',
      (request, response) => {
        if (request.url === '/') response.writeHead(200, { 'content-type': 'text/html' }).end(emptyPage)
        else report(request, response)
      },
      costly,
    )
    const { page } = await openTab(await launchWithQuic(t, port))
    await page.goto(origin)

    const body = randomBytes(2000)
    const options = { body, args: ['--handshake-timeout=60s'] }
    const uploads = Promise.all(Array.from({ length: 40 }, () => gtlsclient(address, port, paths, options)))
    const outcomes = []
    for (let round = 0; round < 12; round++) outcomes.push(...(await page.evaluate(impatientRequests)))
    const cancelled = outcomes.filter((outcome) => outcome === 'TimeoutError').length
    t.log({ cancelled })
    t.true(cancelled > 0)
    t.deepEqual(new Set([200, ...outcomes]), new Set([200, 'TimeoutError']))

    for (const response of (await uploads).flatMap(({ responses }) => responses)) {
      t.like(response, { status: 200, code: noError }, String(response.body))
      t.is(JSON.parse(response.body).sha256, sha256(body))
    }
    t.is(await page.evaluate(`fetch('/after').then((response) => response.status)`), 200)
    t.notRegex(haechi.output(), /hangs|worker \d+ ended|flood/)
  },
)
