/** TCP half-close, a backup member, and the idle timeout. */
import { connect, createServer, type Server, type Socket } from 'node:net'
import test from 'ava'
import { allUp, startExample, until } from './example.ts'

/** A server that responds once the client has half-closed. */
async function database(name: string, address: string): Promise<{ stop: () => Promise<void> }> {
  const sockets = new Set<Socket>()
  const server: Server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket)
    let asked = ''
    socket.on('data', (data) => (asked += data.toString()))
    socket.on('end', () => socket.end(asked === '' ? '' : `${name}: ${asked}`))
    socket.on('error', () => undefined)
  })
  await new Promise<void>((resolve) => server.listen(5432, address, resolve))
  return {
    stop: () =>
      new Promise((resolve) => {
        for (const socket of sockets) socket.destroy()
        server.close(() => resolve())
      }),
  }
}

test('l4-tcp: half-close is relayed, the backup takes over, and idle connections time out', async (t) => {
  const primary = await database('primary', '127.15.4.11')
  const standby = await database('standby', '127.15.4.12')
  t.teardown(() => Promise.all([primary.stop(), standby.stop()]))
  const example = await startExample(t, 'l4-tcp', {
    members: false,
    changes: { 'tunnelTimeout: 8h': 'tunnelTimeout: 2s' },
  })
  await allUp(example)
  const ask = (text: string): Promise<string> =>
    new Promise((resolve) => {
      let got = ''
      const socket = connect({ host: '127.15.4.1', port: 5432, allowHalfOpen: true }, () => socket.end(text))
      socket.on('data', (data) => (got += data.toString()))
      socket.on('error', () => resolve('an error'))
      socket.on('end', () => resolve(got))
    })
  for (let i = 0; i < 4; i++) t.is(await ask('a question'), 'primary: a question')
  const silent = connect({ host: '127.15.4.1', port: 5432 })
  t.teardown(() => silent.destroy())
  silent.write('begun')
  silent.on('error', () => undefined)
  await new Promise((resolve) => silent.once('close', resolve))

  await primary.stop()
  t.is(await ask('at once'), 'standby: at once')
  await until('the failure is known', () => example.log().includes('member postgres/primary is down'))
  t.is(await ask('later'), 'standby: later')
})
