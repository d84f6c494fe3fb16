/** A POST meets the close of a pooled connection, with real sockets to the member on each transport. */
import test from 'ava'
import { until } from '../../../../testing/until.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { insideTls } from '../testing/transport-contract-tls.ts'
import { plain } from '../testing/transport-contract.ts'
import { chooseTransport } from '../transport/choose.ts'

const ok = 'HTTP/1.1 204 No Content\r\n\r\n'
const close = (peer) => (peer._parent ?? peer).destroy()

/** What the member does before the POST, just before its first byte is written, and on reading it. */
const members = {
  'closes first, unnoticed': { before: close, outcome: '204', reads: 1 },
  'closes as the request is sent': { crossing: close, outcome: 'retry', reads: 0 },
  'half-closes as the request is sent, and reads it': {
    crossing: (peer) => peer.end(),
    read: () => {},
    outcome: '502',
    reads: 1,
  },
  'reads the request and closes': { read: close, outcome: '502', reads: 1 },
  'reads the request and resets': { read: (peer, variant) => variant.reset(peer), outcome: '502', reads: 1 },
}

async function post(t, transport, variant, member, body: string) {
  const peers = []
  let reads = 0
  const { server, port } = await variant.serve((peer) => {
    peers.push(peer)
    peer.on('data', (data) => {
      const isPost = String(data).startsWith('POST')
      if (isPost) reads++
      if (isPost && member.read !== undefined) member.read(peer, variant)
      else if (isPost || String(data).startsWith('GET')) peer.write(ok)
    })
  })
  const proxy = FakeProxy.with(1)
  t.teardown(() => (server.close(), peers.forEach(close), proxy.members.closeAll()))
  let pooled
  proxy.runtime.transport.connect = (_host, _port, owner) =>
    (pooled = transport.connect('127.0.0.1', port, owner, variant.tls()))
  const client = proxy.client()
  client.receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  await until('the first response', () => client.sent === ok)
  member.before?.(peers[0])
  const method = pooled.writePart === undefined ? 'write' : 'writePart'
  pooled[method] = (...given) => {
    delete pooled[method]
    member.crossing?.(peers[0])
    return pooled[method](...given)
  }
  client.receives(`POST / HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}\r\n\r\n${body}`)
  const outcome = await until(
    'an outcome',
    () => client.sent.slice(ok.length + 9, ok.length + 12) || (client.isEnded && 'retry'),
  )
  await until('the member has read', () => reads >= member.reads)
  return { outcome, reads }
}

for (const name of ['net', 'io_uring'] as const) {
  const { transport, reason } = chooseTransport(name)
  for (const [security, variant] of Object.entries({ plain, TLS: insideTls('TLSv1.3') }))
    for (const [action, member] of Object.entries(members))
      skipIf(test.serial, reason)(
        `${name}, ${security}: a member that ${action} gives ${member.outcome}`,
        async (t) => {
          for (const body of ['', 'pay'])
            t.deepEqual(
              await post(t, transport, variant, member, body),
              { outcome: member.outcome, reads: member.reads },
              body,
            )
        },
      )
}
