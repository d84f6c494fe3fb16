/** Drain messages from other nodes are checked before they reach the kernel. */
import test from 'ava'
import { decodeMessage, encodeMessage, type Offer } from './messages.ts'

const flows = (bytes: number): string => Buffer.alloc(bytes).toString('base64')
const offer: Offer = {
  type: 'offer',
  id: 'a',
  address: '192.0.2.1',
  mac: '020000000001',
  part: 0,
  last: true,
  flows: flows(32),
  handshakes: [],
}

test('an offer is decoded as it was sent', (t) => {
  t.deepEqual(decodeMessage(encodeMessage(offer)), offer)
})

test('the messages of a QUIC drain are decoded, unless the address is malformed', (t) => {
  const quic = { type: 'quic', id: 'a', address: '2001:db8::1' } as const
  for (const message of [quic, { type: 'forwarding', id: 'a' } as const])
    t.deepEqual(decodeMessage(encodeMessage(message)), message)
  t.is(decodeMessage(encodeMessage({ ...quic, address: 'x' })), undefined)
})

test('malformed and unknown messages are ignored', (t) => {
  const changes = [
    { type: 'later' },
    { address: 'x' },
    { address: '2001:db8::1' },
    { mac: '02' },
    { flows: '' },
    { handshakes: [2] },
    { handshakes: 'x' },
    { flows: flows(16_016) },
  ]
  const texts = [
    '',
    'null',
    '7',
    '{"type":"status"}',
    ...changes.map((change) => JSON.stringify({ ...offer, ...change })),
  ]
  texts.push('{"type":"status","drains":[null]}', '{"type":"relaying","id":"a"}')
  for (const text of texts) t.is(decodeMessage(Buffer.from(text)), undefined, text.slice(0, 100))
})
