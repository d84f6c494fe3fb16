/** Chromium and curl decode all three encodings, over HTTP/1.1 and HTTP/2. */
import { execFile } from 'node:child_process'
import type { ServerResponse } from 'node:http'
import { promisify } from 'node:util'
import { launchBrowser } from '../e2e/browser.ts'
import { testOnTransports } from './haechi.ts'
import { sha256, startMember } from './http2/member.ts'
import { https, startSites } from './http2/sites.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const encodings = ['zstd', 'br', 'gzip']
const bodies = {
  small: '<p>A short page.</p>'.repeat(100),
  large: Array.from({ length: 100_000 }, (_, line) => `line ${line} of ${(line * 7919) % 10_007}\n`).join(''),
}

const download = (path: string): string => `fetch('${path}').then(async (response) => [
  response.headers.get('content-encoding'),
  new Uint8Array(await crypto.subtle.digest('SHA-256', await response.arrayBuffer())).reduce((hex, byte) => hex + byte.toString(16).padStart(2, '0'), ''),
])`

/** The member sends the second event only after the browser has confirmed the first. */
const listen = (encoding: string): string => `new Promise((resolve) => {
  const source = new EventSource('/${encoding}/events')
  source.onmessage = ({ data }) => data === 'first' ? fetch('/confirm') : (source.close(), resolve(data))
})`

testOnTransports(['chromium', 'curl'], 'Chromium and curl decode zstd, brotli and gzip', async (t, transport) => {
  let events: ServerResponse | undefined
  const member = await startMember(t, ({ url = '' }, response) => {
    const name = url.split('/')[2]
    if (name === 'events') {
      events = response.writeHead(200, { 'content-type': 'text/event-stream' })
      return void events.write('data: first\n\n')
    }
    if (url === '/confirm') events?.write('data: second\n\n')
    response.setHeader('content-type', 'text/html').end(name === 'small' || name === 'large' ? bodies[name] : 'ok')
  })
  const routes = encodings.map((name) => ({
    name,
    paths: [`/${name}`],
    pool: 'plain',
    compression: { encodings: [name], backOff: false },
  }))
  const origins = await startSites(t, transport, {
    plain: { members: [member.port], listener: { routes } },
    secure: { members: [member.port], listener: { ...https, routes } },
  })
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const tab = await browser.newPage({ ignoreHTTPSErrors: true })
  for (const origin of Object.values(origins)) {
    await tab.goto(origin)
    for (const encoding of encodings) {
      for (const [name, body] of Object.entries(bodies)) {
        const path = `/${encoding}/${name}`
        t.deepEqual(await tab.evaluate(download(path)), [encoding, sha256(Buffer.from(body))], origin + path)
        const argv = ['-sSk', '--compressed', '-w', '%header{content-encoding}', origin + path]
        const { stdout } = await promisify(execFile)('curl', argv, { maxBuffer: 2 * body.length })
        t.true(stdout === body + encoding, `curl ${origin}${path}`)
      }
      t.is(await tab.evaluate(listen(encoding)), 'second')
    }
  }
})
