/** A graceful stop, with TLS clients behind a slow and lossy link. Needs root. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:http2'
import { Agent, request } from 'node:https'
import { buffer } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { canStartLink, startLink } from '../lab/internet/link.ts'
import { startProgram } from '../lab/program.ts'
import { startHaechi } from '../lab/standalone.ts'
import { https, writeCertificates } from './http2/sites.ts'

const onLink = skipIf(test.serial, canStartLink ? '' : 'needs root, /dev/net/tun and a C compiler')
const memberSource = `require('http').createServer((request, response) => response.end(Buffer.alloc(+request.url.slice(1))))
  .listen(9001, '127.0.0.1', () => console.log('ready'))`
const downloadBytes = 250_000

for (const [index, transport] of ['auto', 'net'].entries()) {
  onLink(`${transport}: a stop fails no request 300 ms away, and a deadline's cut is logged`, async (t) => {
    t.timeout(180_000)
    const link = await startLink(t, { index, roundTripMs: 300, megabits: 1, loss: 0.01 })
    const { far: namespace, farAddress: address } = link
    const member = startProgram(t, process.execPath, ['-e', memberSource], { namespace })
    await member.until('the member listens', () => member.output().includes('ready'))
    const pools = [
      { name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'a', address: '127.0.0.1', port: 9001 }] },
    ]
    const front = {
      name: 'front',
      address,
      port: 443,
      pool: 'web',
      ...https,
      accessLog: { format: 'json', destination: 'stdout' },
    }
    const listeners = [front, { ...front, name: 'removed', port: 444, drainTimeout: '1s' }]
    const args = ['--transport', transport, '--certificates', writeCertificates(t)]
    const haechi = await startHaechi(t, { pools, listeners }, { namespace, workers: 1, arguments: args })
    const newAgent = () => new Agent({ keepAlive: true, rejectUnauthorized: false })
    const post = async (agent: Agent, bytes: number, port = 443) =>
      (await once(request(`https://${address}:${port}/${bytes}`, { method: 'POST', agent }).end(), 'response'))[0]

    const tooLarge = await post(newAgent(), 50e6, 444)
    for (const side of [tooLarge, tooLarge.req]) side.on('error', () => undefined)
    writeFileSync(haechi.file, JSON.stringify({ ...JSON.parse(readFileSync(haechi.file, 'utf8')), listeners: [front] }))
    haechi.process.kill('SIGHUP')
    await haechi.until('the cut is logged', () => /"status":200.*"error":"drain-timeout"/.test(haechi.output()))
    tooLarge.destroy()

    const agents = Array.from({ length: 10 }, newAgent)
    await Promise.all(agents.map(async (agent) => buffer(await post(agent, 1))))
    const session = connect(`https://${address}`, {
      rejectUnauthorized: false,
      settings: { initialWindowSize: 400_000 },
    })
    t.teardown(() => session.destroy())
    await once(session, 'connect')
    session.setLocalWindowSize(400_000)
    const downloader = agents.pop()!
    const stream = session.request({ ':path': `/${downloadBytes}` })
    const downloads = [buffer(stream), post(downloader, downloadBytes).then(buffer)]
    await once(stream, 'response')
    const exited = once(haechi.process, 'exit')
    haechi.process.kill('SIGTERM')
    const postUntilTold = async (agent: Agent, i: number) => {
      await delay(300 * i)
      for (let isTold = false; !isTold;) {
        const response = await post(agent, 1)
        t.is((await buffer(response)).length, 1)
        isTold = response.headers.connection === 'close'
      }
    }
    const [overHttp2, overHttp1] = await Promise.all([...downloads, ...agents.map(postUntilTold)])
    downloader.destroy()
    t.deepEqual([overHttp1.length, overHttp2.length], [downloadBytes, downloadBytes])
    t.deepEqual(await exited, [0, null])
    t.is(haechi.output().match(/drain-timeout/g)!.length, 1)
  })
}
