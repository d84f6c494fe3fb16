/**
 * Opens and seals QUIC Initial packets, whose keys are public (RFC 9001 §5.2), so that tests can alter what is inside.
 */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto'

export interface InitialPacket {
  readonly destinationId: Buffer
  readonly sourceId: Buffer
  /** Shorter than 64 bytes. */
  readonly token: Buffer
  readonly frames: Buffer
}

const salt = Buffer.from('38762cf7f55934b34d179ae6a4c80cadccbb7f0a', 'hex')
const tagBytes = 16

function expandLabel(secret: Buffer, label: string, length: number): Buffer {
  const info = [Buffer.of(0, length, 6 + label.length), Buffer.from(`tls13 ${label}`), Buffer.of(0, 1)]
  return createHmac('sha256', secret).update(Buffer.concat(info)).digest().subarray(0, length)
}

function keysOf(firstId: Buffer, sender: 'client' | 'server') {
  const secret = expandLabel(createHmac('sha256', salt).update(firstId).digest(), `${sender} in`, 32)
  return {
    key: expandLabel(secret, 'quic key', 16),
    iv: expandLabel(secret, 'quic iv', 12),
    /** Adds or removes the protection of the first byte, and returns the mask for the packet number. */
    toggleHeader(packet: Buffer, numberAt: number): Buffer {
      const sample = packet.subarray(numberAt + 4, numberAt + 20)
      const mask = createCipheriv('aes-128-ecb', expandLabel(secret, 'quic hp', 16), null).update(sample)
      packet[0]! ^= mask[0]! & 0x0f
      return mask.subarray(1, 5)
    },
  }
}

/** A variable-length integer below 2^30 (RFC 9000 §16), and where the next field begins. */
export function readVarint(bytes: Buffer, at: number): [value: number, end: number] {
  const length = 1 << (bytes[at]! >> 6)
  return [bytes.readUIntBE(at, length) % 2 ** (8 * length - 2), at + length]
}

/** The connection ids of a long header, and where the next field begins. */
export function readIds(packet: Buffer): { destinationId: Buffer; sourceId: Buffer; end: number } {
  const sourceAt = 7 + packet[5]!
  const end = sourceAt + packet[sourceAt - 1]!
  return { destinationId: packet.subarray(6, sourceAt - 1), sourceId: packet.subarray(sourceAt, end), end }
}

/**
 * Decrypts the first packet of a datagram. Throws if it is not authentic.
 * @param firstId for a server's packet, the destination id that the client began with
 */
export function openInitial(datagram: Buffer, firstId?: Buffer): InitialPacket {
  const packet = Buffer.from(datagram)
  const { destinationId, sourceId, end } = readIds(packet)
  const [tokenLength, tokenAt] = readVarint(packet, end)
  const [length, numberAt] = readVarint(packet, tokenAt + tokenLength)
  const { key, iv, toggleHeader } = keysOf(firstId ?? destinationId, firstId === undefined ? 'client' : 'server')
  const mask = toggleHeader(packet, numberAt)
  const numberLength = (packet[0]! & 3) + 1
  for (let i = 0; i < numberLength; i++) iv[iv.length - numberLength + i]! ^= packet[numberAt + i]! ^= mask[i]!
  const tagAt = numberAt + length - tagBytes
  const cipher = createDecipheriv('aes-128-gcm', key, iv)
  cipher.setAAD(packet.subarray(0, numberAt + numberLength)).setAuthTag(packet.subarray(tagAt, tagAt + tagBytes))
  const frames = Buffer.concat([cipher.update(packet.subarray(numberAt + numberLength, tagAt)), cipher.final()])
  return { destinationId, sourceId, token: packet.subarray(tokenAt, tokenAt + tokenLength), frames }
}

/** A client's packet, padded to more than the 1200 bytes that a server requires. @param number below 256 */
export function sealInitial({ destinationId, sourceId, token, frames }: InitialPacket, number = 0): Buffer {
  const padded = Buffer.concat([frames], Math.max(frames.length, 1200))
  const length = 1 + padded.length + tagBytes
  const header = Buffer.concat([
    Buffer.of(0xc0, 0, 0, 0, 1),
    ...[destinationId, sourceId, token].flatMap((field) => [Buffer.of(field.length), field]),
    Buffer.of(0x40 | (length >> 8), length & 0xff, number),
  ])
  const { key, iv, toggleHeader } = keysOf(destinationId, 'client')
  iv[iv.length - 1]! ^= number
  const cipher = createCipheriv('aes-128-gcm', key, iv).setAAD(header)
  const packet = Buffer.concat([header, cipher.update(padded), cipher.final(), cipher.getAuthTag()])
  packet[header.length - 1]! ^= toggleHeader(packet, header.length - 1)[0]!
  return packet
}
