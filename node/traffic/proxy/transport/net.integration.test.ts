/** The transport on `node:net`: the contract, plain and inside TLS. */
import { connect as connectPlain, createServer as createPlainServer, type AddressInfo } from 'node:net'
import test from 'ava'
import { contract, plain } from '../testing/transport-contract.ts'
import { insideTls } from '../testing/transport-contract-tls.ts'
import { createNetTransport } from './net.ts'
import { readInto } from './reading.ts'

test('this version of Node lets accepted sockets read into a given buffer', async (t) => {
  const buffer = Buffer.alloc(16)
  const length = await new Promise<number>((resolve) => {
    const server = createPlainServer((socket) => {
      t.true(
        readInto(socket, buffer, (count) => {
          resolve(count)
          socket.destroy()
          server.close()
          return true
        }),
      )
    })
    server.listen(0, '127.0.0.1', () => connectPlain((server.address() as AddressInfo).port, '127.0.0.1').end('hello'))
  })
  t.is(buffer.toString('latin1', 0, length), 'hello')
})

contract('net', createNetTransport, plain)
contract('net with TLS 1.3', createNetTransport, insideTls('TLSv1.3'))
contract('net with TLS 1.2', createNetTransport, insideTls('TLSv1.2'))
contract('net with data events', () => createNetTransport(undefined, 'events'), plain)
contract('net with data events and TLS', () => createNetTransport(undefined, 'events'), insideTls('TLSv1.3'))
