/** A RADIUS server on loopback whose responses the test chooses. */
import { createHash, createHmac } from 'node:crypto'
import { createSocket } from 'node:dgram'

export const secret = 'a shared secret for tests'
export const group = (value: string | Buffer): Buffer =>
  Buffer.concat([Buffer.of(25, Buffer.byteLength(value) + 2), Buffer.from(value)])

/** @param hmacKey null: without Message-Authenticator */
export function respond(
  request: Buffer,
  code: number,
  attributes: Buffer[] = [],
  hmacKey: string | null = secret,
): Buffer {
  const signature = hmacKey === null ? [] : [Buffer.of(80, 18), Buffer.alloc(16)]
  const packet = Buffer.concat([request.subarray(0, 20), ...signature, ...attributes])
  packet[0] = code
  packet.writeUInt16BE(packet.length, 2)
  if (hmacKey !== null) packet.set(createHmac('md5', hmacKey).update(packet).digest(), 22)
  packet.set(createHash('md5').update(packet).update(secret).digest(), 4)
  return packet
}

export async function startServer(
  t: { teardown(end: () => void): void },
  responses: (request: Buffer) => Buffer[],
): Promise<{ host: string; port: number; requests: string[] }> {
  const requests: string[] = []
  const socket = createSocket('udp4', (request, { port, address }) => {
    requests.push(`${port} ${request.toString('hex')}`)
    for (const response of responses(request)) socket.send(response, port, address)
  })
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve))
  t.teardown(() => void socket.close())
  return { host: '127.0.0.1', port: socket.address().port, requests }
}
