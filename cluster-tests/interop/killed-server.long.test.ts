/** A server is killed at drawn moments around a POST, whose client repeats whatever it may. `SEED` replays a run. */
import { randomInt } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { H3Code } from '../../node/traffic/proxy/transport/quic/quic.ts'
import { freePort } from '../../testing/ports.ts'
import { seededRandom } from '../drills/measure/random.ts'
import { http1Browser, http2Browser, maxRepeats, type Browser, type Outcome } from './browsers.ts'
import { runHaechi, testOnTransports } from './haechi.ts'
import { https, writeCertificates } from './http2/sites.ts'
import { gtlsclient } from './http3/gtlsclient.ts'
import { address, http3Needs } from './http3/site.ts'
import { accepts, scratchDirectory, startProgram } from './programs.ts'

const kills = 200
const seed = Number(process.env['SEED'] ?? randomInt(2 ** 31))
/** The kill follows one of these by a drawn time. `first`: the request before the POST has arrived. */
const moments = ['first', 'first', 'arrived', 'read', 'stored', 'stored', 'responding']

/** The parent keeps the port open, and replaces its worker. `/arm/MOMENT/MICROSECONDS/CLOSE` plans the worker's death. */
const server = `import os, socket, struct, sys, threading, time
listener = socket.create_server(('127.0.0.1', int(sys.argv[1])))
plan, connections = [None], []
def die():
    time.sleep(int(plan[1]) / 1e6)
    for one in connections if plan[2] == 'rst' else []:
        one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    os.kill(os.getpid(), 9)
def serve(connection):
    while start := connection.recv(200, socket.MSG_PEEK):
        path = start.split()[1].decode()
        reach = lambda moment: path.startswith('/pay') and plan[0] == moment and die()
        reach('arrived')
        request = connection.recv(65536)
        while request.startswith(b'POST') and b'a=b' not in request: request += connection.recv(65536) or sys.exit()
        reach('read')
        if path.startswith('/arm'): plan[:] = path.split('/')[2:]
        if path == '/first' and plan[0] == 'first': threading.Thread(target=die).start()
        if path.startswith('/pay'): os.write(ledger, path.encode() + b'\\n')
        reach('stored')
        connection.sendall(b'HTTP/1.1 200 OK\\r\\n')
        reach('responding')
        connection.sendall(b'Content-Length: 8\\r\\n\\r\\n%8d' % os.getpid())
threading.excepthook = lambda _: None
ledger = os.open(sys.argv[2], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
while os.fork(): os.wait()
while True:
    connections.append(listener.accept()[0])
    connections[-1].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    threading.Thread(target=serve, args=connections[-1:]).start()
`

/** Each POST is the second request of its connection, because only such a request is left to the client. */
type Pay = (path: string) => Promise<Outcome>

const payWith =
  (browser: Browser): Pay =>
  async (path) => {
    await browser.post('/first')
    return browser.post(path)
  }

async function payOverHttp3(port: number, path: string): Promise<Outcome> {
  const { responses } = await gtlsclient(address, port, ['/first', path], { body: Buffer.from('a=b') })
  const { status, code } = responses[1]!
  return code === H3Code.REQUEST_REJECTED ? 'repeat' : status || 'failed'
}

for (const version of ['HTTP/1.1', 'HTTP/2', 'HTTP/3'])
  testOnTransports(
    ['python3', 'gtlsclient', ...http3Needs],
    `bug: over ${version}, no POST is executed twice when its server is killed`,
    async (t, transport) => {
      const [directory, memberPort, port, plainPort] = [
        scratchDirectory(t),
        await freePort(),
        await freePort(),
        await freePort(),
      ]
      const [script, ledger] = [join(directory, 'server.py'), join(directory, 'ledger')]
      writeFileSync(script, server)
      const member = startProgram(t, 'python3', [script, String(memberPort), ledger], { detached: true })
      // The worker would outlive its parent, and keep the pipes open.
      t.teardown(() => process.kill(-member.process.pid, 'SIGKILL'))
      await member.until('the server listens', () => accepts(memberPort))
      const members = [{ name: 'a', address: '127.0.0.1', port: memberPort }]
      const listeners = [
        { name: 'front', address, port, ...https, http3: true, pool: 'web' },
        { name: 'plain', address, port: plainPort, pool: 'web' },
      ]
      const document = { pools: [{ name: 'web', members, healthCheck: { type: 'none' } }], listeners }
      // With one worker, the POST finds the connection that the plan has left in the pool.
      await runHaechi(t, transport, document, ['--certificates', writeCertificates(t), '--workers', '1'])
      const browser = (version === 'HTTP/2' ? http2Browser : http1Browser)(`https://${address}:${port}`)
      t.teardown(() => browser.close())
      const pay: Pay = version === 'HTTP/3' ? (path) => payOverHttp3(port, path) : payWith(browser)
      const workerAt = async (path: string): Promise<string> => {
        const response = await fetch(`http://${address}:${plainPort}${path}`).catch(() => undefined)
        const text = await response?.text().catch(() => '')
        return response?.ok === true ? text! : ''
      }

      const random = seededRandom(seed)
      const counts: Record<string, number> = {}
      const served: string[] = []
      for (let kill = 0; kill < kills; kill++) {
        const moment = moments[Math.floor(random() * moments.length)]!
        const microseconds = Math.round(random() ** 3 * (moment === 'stored' ? 100_000 : 5000))
        const close = kill % 2 === 0 ? 'fin' : 'rst'
        const worker = await workerAt(`/arm/${moment}/${microseconds}/${close}`)
        t.not(worker, '')
        const path = `/pay/${kill}-${moment}-${microseconds}-${close}`
        let outcome: Outcome = 'repeat'
        for (let tries = 0; outcome === 'repeat' && tries <= maxRepeats; tries++) {
          outcome = await pay(path)
          counts[outcome] = (counts[outcome] ?? 0) + 1
        }
        if (outcome === 200) served.push(path)
        await member.until('the worker is replaced', async () => !['', worker].includes(await workerAt('/')))
      }
      const stored = readFileSync(ledger, 'utf8').split('\n').filter(Boolean)
      t.log(`SEED=${seed}: ${stored.length} stored, outcomes ${JSON.stringify(counts)}`)
      const twice = stored.filter((path, at) => stored.indexOf(path) < at)
      const lost = served.filter((path) => !stored.includes(path))
      t.deepEqual({ twice, lost }, { twice: [], lost: [] })
      t.true(stored.length > served.length, 'some servers have died between the payment and their response')
    },
  )
