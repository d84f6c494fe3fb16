/** Chromium as an HTTP/2 client of Haechi, with an HTTP/1.1 member. */
import { WebSocketServer } from 'ws'
import { launchBrowser } from '../../e2e/browser.ts'
import { testOnTransports } from '../haechi.ts'
import { report, sha256, startMember, type Received } from './member.ts'
import { https, startSites } from './sites.ts'
import { demand } from '../../../testing/demands.ts'

demand('whole-core')

/** More than the limit of concurrent streams. */
const scripts = 150
const uploadBytes = 24 * 1024 * 1024
const page = `<!doctype html><link rel="icon" href="data:,"><script>sum = 0</script>${Array.from(
  { length: scripts },
  (_, index) => `<script async src="/script/${index + 1}"></script>`,
).join('')}`

const upload = `fetch('/in', { method: 'POST', body: new Blob([new Uint8Array(${uploadBytes}).map((_, at) => at % 251)]) })
  .then((response) => response.json())`

/** Sends a short and a long message, and closes after both echoes. */
const chat = `new Promise((resolve) => {
  const socket = new WebSocket('wss://' + location.host + '/chat', ['chat'])
  const sent = ['hello', 'x'.repeat(1_000_000)]
  const echoed = []
  socket.onopen = () => sent.forEach((message) => socket.send(message))
  socket.onmessage = ({ data }) => echoed.push(data === sent[echoed.length]) === 2 && socket.close(4000)
  socket.onclose = ({ code, wasClean }) => resolve({ echoed, code, wasClean, protocol: socket.protocol })
})`

testOnTransports(['chromium'], 'Chromium: many resources, a large upload and a WebSocket', async (t, transport) => {
  const member = await startMember(t, (request, response) => {
    const script = /^\/script\/(\d+)$/.exec(request.url ?? '')?.[1]
    if (script !== undefined)
      response.setHeader('content-type', 'text/javascript').end(`/*${' '.repeat(20_000)}*/ sum += ${script}`)
    else if (request.url === '/')
      response.writeHead(200, { 'content-type': 'text/html', 'set-cookie': ['a=1', 'b=2'] }).end(page)
    else report(request, response)
  })
  new WebSocketServer({ server: member.server }).on('connection', (socket) => {
    socket.on('message', (data, binary) => socket.send(data, { binary }))
    t.teardown(() => socket.terminate())
  })
  const { secure } = await startSites(t, transport, { secure: { members: [member.port], listener: https } })
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const tab = await browser.newPage({ ignoreHTTPSErrors: true })
  const devtools = await tab.context().newCDPSession(tab)
  const responses: { protocol?: string; connectionId: number }[] = []
  const handshakes: number[] = []
  devtools.on('Network.responseReceived', ({ response }) => {
    if (response.url.startsWith(secure)) responses.push(response)
  })
  devtools.on('Network.webSocketHandshakeResponseReceived', ({ response }) => handshakes.push(response.status))
  await devtools.send('Network.enable')

  await tab.goto(secure)
  t.is(await tab.evaluate('sum'), (scripts * (scripts + 1)) / 2)

  // Chromium sends each cookie as a field of its own (RFC 9113 §8.2.3).
  t.like(await tab.evaluate<Received>(upload), {
    version: '1.1',
    headers: { cookie: 'a=1; b=2', host: new URL(secure).host, 'x-forwarded-proto': 'https' },
    bytes: uploadBytes,
    sha256: sha256(new Uint8Array(uploadBytes).map((_, at) => at % 251)),
  })

  t.deepEqual(await tab.evaluate(chat), { echoed: [true, true], code: 4000, wasClean: true, protocol: 'chat' })
  t.deepEqual(handshakes, [200], 'RFC 8441 has 200 where HTTP/1.1 has 101')

  t.is(responses.length, scripts + 2)
  t.deepEqual(new Set(responses.map(({ protocol }) => protocol)), new Set(['h2']))
  t.is(new Set(responses.map(({ connectionId }) => connectionId)).size, 1)
})
