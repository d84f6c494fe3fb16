/**
 * The client side of TLS 1.3 (RFC 8446) for load generators. OpenSSL's client costs more than its server, so it cannot
 * overload one. This one reuses its key share and does not authenticate the server: it is not secure.
 * It offers one group and one cipher suite, so every server that it can read has done the same work.
 */
import {
  createCipheriv,
  createDecipheriv,
  createECDH,
  createHash,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hash,
  randomBytes,
} from 'node:crypto'

export const tlsParameters = 'TLS 1.3, X25519, AES-128-GCM'
export const serverName = 'bench.example'

const records = { changeCipherSpec: 20, alert: 21, handshake: 22, data: 23 }
const messages = { clientHello: 1, serverHello: 2, ticket: 4, finished: 20 }
const extensions = { name: 0, groups: 10, signatures: 13, alpn: 16, psk: 41, versions: 43, pskModes: 45, keyShare: 51 }
const [tls12, tls13, aes128Gcm] = [0x0303, 0x0304, 0x1301]
const [ecdsaP256, ecdsaP384, rsaPss, rsaPkcs1] = [0x0403, 0x0503, 0x0804, 0x0401]
const [headerBytes, tagBytes] = [5, 16]

const empty: Buffer = Buffer.alloc(0)
const zeros: Buffer = Buffer.alloc(32)
const join = (...parts: Buffer[]): Buffer => Buffer.concat(parts)
const u8 = (value: number): Buffer => Buffer.from([value])
const u16 = (value: number): Buffer => Buffer.from([value >> 8, value])
const sha256 = (bytes: Buffer): Buffer => Buffer.from(hash('sha256', bytes, 'hex'), 'hex')
const emptyHash = sha256(empty)

/** The parts, preceded by their total length. */
function vector(lengthBytes: number, ...parts: Buffer[]): Buffer {
  const bytes = join(Buffer.allocUnsafe(lengthBytes), ...parts)
  bytes.writeUIntBE(bytes.length - lengthBytes, 0, lengthBytes)
  return bytes
}

const extension = (type: number, ...parts: Buffer[]): Buffer => join(u16(type), vector(2, ...parts))
const plainRecord = (type: number, body: Buffer): Buffer => join(u8(type), u16(tls12), vector(2, body))

/** RFC 2104. Two one-shot hashes are cheaper than `createHmac`, and a handshake needs about twenty. */
function hmac(key: Buffer, data: Buffer): Buffer {
  const pass = (pad: number, input: Buffer): Buffer => {
    const bytes = Buffer.allocUnsafe(64 + input.length)
    for (let i = 0; i < 64; i++) bytes[i] = i < key.length ? key[i]! ^ pad : pad
    bytes.set(input, 64)
    return sha256(bytes)
  }
  return pass(0x5c, pass(0x36, data))
}

/** HKDF-Expand-Label (§7.1), for at most 32 bytes. */
function expand(secret: Buffer, label: string, context = empty, length = 32): Buffer {
  const char = String.fromCharCode
  const info = `${char(0, length, 6 + label.length)}tls13 ${label}${char(context.length)}${context.toString('latin1')}\x01`
  return hmac(secret, Buffer.from(info, 'latin1')).subarray(0, length)
}

/** A key exchange group (§4.2.7), with the client's key. */
interface Group {
  readonly id: number
  readonly keyShare: Buffer
  sharedSecret(serverShare: Buffer): Buffer
}

const { privateKey, publicKey } = generateKeyPairSync('x25519')
const x25519: Group = {
  id: 0x001d,
  keyShare: Buffer.from(publicKey.export({ format: 'jwk' }).x!, 'base64url'),
  sharedSecret(serverShare) {
    const key = { kty: 'OKP', crv: 'X25519', x: serverShare.toString('base64url') }
    return diffieHellman({ privateKey, publicKey: createPublicKey({ format: 'jwk', key }) })
  },
}
const p384Key = createECDH('secp384r1')
const p384: Group = {
  id: 0x0018,
  keyShare: p384Key.generateKeys(),
  sharedSecret: (share) => p384Key.computeSecret(share),
}

/** A ClientHello, which any number of connections can send. */
export interface Hello {
  readonly message: Buffer
  readonly group: Group
  /** The salt of the handshake secret, if the server accepts what the message offers. */
  readonly salt: Buffer
}

function makeHello(group: Group, ticket?: Buffer, psk = zeros): Hello {
  const offers = [
    extension(extensions.name, vector(2, u8(0), vector(2, Buffer.from(serverName)))),
    extension(extensions.groups, vector(2, u16(group.id))),
    extension(extensions.signatures, vector(2, u16(ecdsaP256), u16(ecdsaP384), u16(rsaPss), u16(rsaPkcs1))),
    extension(extensions.alpn, vector(2, vector(1, Buffer.from('http/1.1')))),
    extension(extensions.versions, vector(1, u16(tls13))),
    // As in browsers, resumption includes a key exchange.
    extension(extensions.pskModes, vector(1, u8(1))),
    extension(extensions.keyShare, vector(2, u16(group.id), vector(2, group.keyShare))),
  ]
  const binders = vector(2, vector(1, zeros))
  // The ticket's age is left at zero: it only matters for early data.
  if (ticket) offers.push(extension(extensions.psk, vector(2, vector(2, ticket), Buffer.alloc(4)), binders))
  const head = [u16(tls12), randomBytes(32), vector(1, randomBytes(32)), vector(2, u16(aes128Gcm)), vector(1, u8(0))]
  const message = join(u8(messages.clientHello), vector(3, ...head, vector(2, ...offers)))
  const earlySecret = hmac(zeros, psk)
  if (ticket) {
    const key = expand(expand(earlySecret, 'res binder', emptyHash), 'finished')
    message.set(hmac(key, sha256(message.subarray(0, -binders.length))), message.length - zeros.length)
  }
  return { message, group, salt: expand(earlySecret, 'derived', emptyHash) }
}

export const fullHello: Hello = makeHello(x25519)
export const p384Hello: Hello = makeHello(p384)

/** Protects the records of one direction with one traffic secret (§5.2). */
class RecordCipher {
  readonly #key: Buffer
  readonly #iv: Buffer
  #sequence = 0

  constructor(secret: Buffer) {
    this.#key = expand(secret, 'key', empty, 16)
    this.#iv = expand(secret, 'iv', empty, 12)
  }

  seal(type: number, body: Buffer): Buffer {
    const header = join(u8(records.data), u16(tls12), u16(body.length + 1 + tagBytes))
    const cipher = createCipheriv('aes-128-gcm', this.#key, this.#nextNonce()).setAAD(header)
    return join(header, cipher.update(join(body, u8(type))), cipher.final(), cipher.getAuthTag())
  }

  /** @returns the content, followed by its type. The tag is not checked. */
  open(body: Buffer): Buffer {
    return createDecipheriv('aes-128-gcm', this.#key, this.#nextNonce()).update(body.subarray(0, -tagBytes))
  }

  #nextNonce(): Buffer {
    const nonce = Buffer.from(this.#iv)
    nonce.writeInt32BE(nonce.readInt32BE(8) ^ this.#sequence++, 8)
    return nonce
  }
}

export class TlsSession {
  isResumed = false
  readonly #hello: Hello
  readonly #write: (bytes: Buffer) => void
  readonly #transcript = createHash('sha256')
  #partialRecord = empty
  #partialMessage = empty
  #unsent = empty
  /** The handshake secret, and later the master secret. */
  #secret = empty
  #clientHandshakeSecret = empty
  #ticketMessage: Buffer | undefined
  #reader: RecordCipher | undefined
  #writer: RecordCipher | undefined

  constructor(hello: Hello, write: (bytes: Buffer) => void) {
    this.#hello = hello
    this.#write = write
    this.#transcript.update(hello.message)
    write(plainRecord(records.handshake, hello.message))
  }

  /** Sends at most 16 KiB. During the handshake, the data waits and is sent with the Finished message. */
  send(data: Buffer): void {
    if (this.#writer) this.#write(this.#writer.seal(records.data, data))
    else this.#unsent = join(this.#unsent, data)
  }

  /** @returns the application data in `chunk`, as Latin-1. Alerts are ignored, because the server then closes. */
  receive(chunk: Buffer): string {
    let bytes = join(this.#partialRecord, chunk)
    let text = ''
    while (bytes.length >= headerBytes && bytes.length >= headerBytes + bytes.readUInt16BE(3)) {
      const body = bytes.subarray(headerBytes, headerBytes + bytes.readUInt16BE(3))
      if (bytes[0] === records.handshake) this.#receiveMessages(body)
      if (bytes[0] === records.data) {
        const inner = this.#reader!.open(body)
        if (inner.at(-1) === records.handshake) this.#receiveMessages(inner.subarray(0, -1))
        else if (inner.at(-1) === records.data) text += inner.toString('latin1', 0, inner.length - 1)
        else if (inner.at(-1) !== records.alert) throw new Error('a TLS record cannot be decrypted')
      }
      bytes = bytes.subarray(headerBytes + body.length)
    }
    this.#partialRecord = bytes
    return text
  }

  /** A hello that offers the newest ticket, or `fullHello` if the server has sent none. */
  nextHello(): Hello {
    const message = this.#ticketMessage
    if (message === undefined) return fullHello
    // §4.6.1: the nonce follows the header, the lifetime and the age offset.
    const nonceEnd = 13 + message[12]!
    const ticket = message.subarray(nonceEnd + 2, nonceEnd + 2 + message.readUInt16BE(nonceEnd))
    const secret = expand(this.#secret, 'res master', this.#transcript.copy().digest())
    return makeHello(this.#hello.group, ticket, expand(secret, 'resumption', message.subarray(13, nonceEnd)))
  }

  #receiveMessages(fragment: Buffer): void {
    let bytes = join(this.#partialMessage, fragment)
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readUIntBE(1, 3)) {
      const message = bytes.subarray(0, 4 + bytes.readUIntBE(1, 3))
      if (message[0] === messages.ticket) this.#ticketMessage = message
      else this.#transcript.update(message)
      if (message[0] === messages.serverHello) this.#onServerHello(message)
      if (message[0] === messages.finished) this.#onFinished()
      bytes = bytes.subarray(message.length)
    }
    this.#partialMessage = bytes
  }

  #onServerHello(message: Buffer): void {
    // §4.1.3: the suite follows the header, the version, the random and the session id.
    const suiteAt = 39 + message[38]!
    const found = new Map<number, Buffer>()
    for (let at = suiteAt + 5; at < message.length; at += 4 + message.readUInt16BE(at + 2))
      found.set(message.readUInt16BE(at), message.subarray(at + 4, at + 4 + message.readUInt16BE(at + 2)))
    const share = found.get(extensions.keyShare)
    const version = found.get(extensions.versions)?.readUInt16BE()
    const { group } = this.#hello
    if (version !== tls13 || message.readUInt16BE(suiteAt) !== aes128Gcm || share?.readUInt16BE() !== group.id)
      throw new Error('the server did not select the offered version, group and cipher suite')
    this.isResumed = found.has(extensions.psk)
    const shared = group.sharedSecret(share.subarray(4))
    this.#secret = hmac((this.isResumed ? this.#hello : fullHello).salt, shared)
    const digest = this.#transcript.copy().digest()
    this.#clientHandshakeSecret = expand(this.#secret, 'c hs traffic', digest)
    this.#reader = new RecordCipher(expand(this.#secret, 's hs traffic', digest))
  }

  #onFinished(): void {
    const digest = this.#transcript.copy().digest()
    const proof = hmac(expand(this.#clientHandshakeSecret, 'finished'), digest)
    const finished = join(u8(messages.finished), vector(3, proof))
    this.#transcript.update(finished)
    this.#secret = hmac(expand(this.#secret, 'derived', emptyHash), zeros)
    this.#reader = new RecordCipher(expand(this.#secret, 's ap traffic', digest))
    this.#writer = new RecordCipher(expand(this.#secret, 'c ap traffic', digest))
    this.#write(
      join(
        plainRecord(records.changeCipherSpec, u8(1)),
        new RecordCipher(this.#clientHandshakeSecret).seal(records.handshake, finished),
        this.#unsent.length > 0 ? this.#writer.seal(records.data, this.#unsent) : empty,
      ),
    )
  }
}
