/** Alarms, access lines and audit entries that a collector refuses are not reported as sent. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { accessBatch } from '../../node/features/syslog/service/format.ts'
import { Sender } from '../../node/features/syslog/service/sender.ts'
import { withDefaults } from '../../node/features/syslog/values.ts'
import { syslog } from '../../node/operations/alarms/syslog.ts'
import { untilWith } from '../../testing/until.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { Rsyslog, whyNoRsyslog } from './rsyslog.ts'

const host = '127.63.5.2'
const until = untilWith({ everyMs: 25, retriesErrors: true })
const notice = { status: 'raised', condition: 'test', severity: 'info', title: 'A test', next: '' }
const actor = { name: 'admin', from: '', node: 'n1' }
const entry = { index: 1, atEpochMs: 0, actor, action: 'config.apply', revision: null, detail: '' }

const notify = (port: number, transport: 'tcp' | 'udp' = 'tcp') =>
  syslog({ host, port, transport, facility: 16 })(
    [notice, notice],
    { clusterId: 'c', nodeId: 'n1', nowEpochMs: 0 },
    { allowed: () => true, authorities: undefined, timeoutMs: 10_000 },
  )

/** Sends all three kinds over plain TCP. The returned sender has one access line waiting. */
async function assertRefused(t: ExecutionContext, port: number, name: string): Promise<Sender> {
  const error = { code: `connection.${name}` }
  t.like(await notify(port), { ok: false, textCoded: error })
  const sender = new Sender('n1', { ...withDefaults({ name: 'a', host, port }), tls: {}, missing: undefined })
  t.teardown(() => sender.stop())
  await until('the idle connection is open', () => sender.status().isConnected)
  t.like(await sender.deliver([entry]), error)
  sender.add(accessBatch(Buffer.from('a line\n'), 0))
  await until('the line has a result', () => sender.status().error !== '' || sender.status().access.sent > 0)
  t.like(sender.status(), { isConnected: false, error, access: { sent: 0, waiting: 1, dropped: 0 } })
  return sender
}

const replying = (reply: (socket: Socket, data: Buffer) => void): Server =>
  createServer((socket) => socket.on('error', () => undefined).once('data', (data) => reply(socket, data)))

async function listen(t: ExecutionContext, server: Server): Promise<number> {
  await once(server.listen(0, host), 'listening')
  t.teardown(() => void server.close())
  return (server.address() as AddressInfo).port
}

for (const [title, server, message] of [
  ['a TLS server of Node.js', createTlsServer(), 'syslogNeedsTls'],
  ['a TLS alert', replying((socket) => socket.write(Buffer.from([21, 3, 3, 0, 2, 2, 70]))), 'syslogNeedsTls'],
  ['a reset', replying((socket) => socket.resetAndDestroy()), 'syslogClosed'],
] as const)
  test.serial(`plain messages that meet ${title} are reported as refused`, async (t) => {
    await assertRefused(t, await listen(t, server), message)
  })

test.serial('a port that closes every connection is reported as refusing', async (t) => {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .end()
      .resume(),
  )
  t.like(await notify(await listen(t, server)), { ok: false, textCoded: { code: 'connection.syslogClosed' } })
})

test.serial('a collector that closes after reading gets each message once, and one handshake', async (t) => {
  const received: string[] = []
  const server = replying((socket, data) => {
    received.push(data[0] === 22 ? 'handshake' : /A test|line \d|config.apply/.exec(String(data))![0])
    socket.end()
  })
  const port = await listen(t, server)
  t.like(await notify(port), { ok: true })
  const sender = new Sender('n1', { ...withDefaults({ name: 'a', host, port }), tls: {}, missing: undefined })
  t.teardown(() => sender.stop())
  sender.add(accessBatch(Buffer.from('line 1\nline 2\n'), 0))
  await until('the lines are sent', () => sender.status().access.sent === 2)
  const delivery = sender.deliver([entry])
  await until('the entry has arrived', () => received.includes('config.apply'))
  sender.add(accessBatch(Buffer.from('line 3\n'), 0))
  t.is(await delivery, '')
  await until('the last line is sent', () => sender.status().access.sent === 3)
  t.deepEqual(received, ['A test', 'handshake', 'A test', 'line 1', 'line 2', 'config.apply', 'line 3'])
})

test.serial('two datagrams to a closed port are reported as refused', async (t) => {
  t.like(await notify(5515, 'udp'), { ok: false, textCoded: { code: 'connection.refused' } })
})

skipIf(test.serial, whyNoRsyslog())('what the TLS port of rsyslog refuses arrives once TLS is set', async (t) => {
  t.timeout(60_000)
  const rsyslog = new Rsyslog(host)
  t.teardown(() => rsyslog.destroy())
  rsyslog.start()
  await until('rsyslog listens', () => once(connect(6514, host).end().resume(), 'close'))
  const sender = await assertRefused(t, 6514, 'syslogClosed')
  const { ca, certificate: cert, key } = rsyslog.pem
  sender.configure({ ...sender.target, transport: 'tls', tls: { ca } })
  await until('the line has a result', () => sender.status().error !== '' || sender.status().access.sent > 0)
  t.like(sender.status().access, { sent: 0, waiting: 1 }, 'without the client certificate')
  sender.configure({ ...sender.target, transport: 'tls', tls: { ca, cert, key } })
  await until('the line is sent', () => sender.status().access.sent === 1)
  t.is(await sender.deliver([entry]), '')
  t.deepEqual([rsyslog.lines('tls', 'access').length, rsyslog.lines('tls', 'audit').length], [1, 1])
  t.like(await notify(5514), { ok: true })
})
