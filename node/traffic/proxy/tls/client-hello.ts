/**
 * Validates a ClientHello without terminating TLS (RFC 8446 §4.1.2, RFC 5246 §7.4.1.2), and reads its server name (RFC
 * 6066 §3). Strict: anything that two parsers could read differently is refused.
 */

/** The longest ClientHello with its record headers that is waited for. */
export const maxHelloBytes = 16 * 1024

/** The ALPN protocol of the TLS-ALPN-01 challenge (RFC 8737 §6.2). */
export const acmeProtocol = 'acme-tls/1'
/** The body of an ALPN extension that lists only this protocol (RFC 7301 §3.1). */
const onlyAcme = Buffer.from([0, acmeProtocol.length + 1, acmeProtocol.length, ...Buffer.from(acmeProtocol)])

const handshakeRecord = 22
const clientHello = 1
const serverNameExtension = 0
const hostNameType = 0
const alpnExtension = 16
/** RFC 8446 §5.1: a record has at most 2^14 bytes. */
const maxRecordBytes = 1 << 14

/** Whether these first bytes of a connection, at least one, can be the start of a TLS handshake. */
export function beginsLikeTls(buffer: Buffer, length: number): boolean {
  return buffer[0] === handshakeRecord && (length < 2 || buffer[1] === 3)
}

/**
 * `more`: valid so far, but incomplete. Each call gets the whole buffer again, with the new bytes appended. The reader
 * remembers its position, so that each record is gathered once.
 */
export class HelloReader {
  /** After `done`: the name asked for, in lower case; empty: none. */
  serverName = ''
  /** After `done`: `acme-tls/1` is the only protocol offered by ALPN. */
  offersOnlyAcme = false
  /** Length of the handshake message with its header; 0: not known yet. */
  #total = 0
  /** Bytes of the message in the complete records so far. */
  #gathered = 0
  /** The position after those records. */
  #at = 0
  /** The message in one piece, when it comes in several records. */
  #message: Buffer | undefined
  #started = false
  /** The buffer that has the ALPN protocol list, and where. */
  #alpn: Buffer | undefined
  #alpnStart = 0
  #alpnEnd = 0

  /** After `done`, while the buffer is unchanged: whether the client offers this protocol by ALPN. */
  offers(protocol: string): boolean {
    const list = this.#alpn
    if (list === undefined) return false
    for (let at = this.#alpnStart; at + protocol.length < this.#alpnEnd; at += 1 + list[at]!)
      if (list[at] === protocol.length && list.toString('latin1', at + 1, at + 1 + protocol.length) === protocol)
        return true
    return false
  }

  read(buffer: Buffer, start: number, end: number): 'more' | 'done' | 'bad' {
    for (;;) {
      const at = start + this.#at
      if (end - at < 5) return this.#prefixFits(buffer, at, end) ? 'more' : 'bad'
      if (!this.#prefixFits(buffer, at, end)) return 'bad'
      const length = buffer.readUInt16BE(at + 3)
      if (length === 0 || length > maxRecordBytes) return 'bad'
      if (this.#at + 5 + length > maxHelloBytes) return 'bad'
      const from = at + 5
      if (!this.#started && end > from) {
        if (buffer[from] !== clientHello) return 'bad'
        this.#started = true
      }
      if (this.#total === 0 && this.#gathered === 0 && end - from >= 4 && length >= 4) {
        this.#total = 4 + buffer.readUIntBE(from + 1, 3)
        if (this.#total > maxHelloBytes) return 'bad'
      }
      if (end - from < length) return 'more'
      const done = this.#addRecord(buffer, from, length)
      if (done !== 'more') return done
      this.#at += 5 + length
    }
  }

  /** Whether the type and version so far fit a handshake record of TLS, or of SSL 3 (left to the server to refuse). */
  #prefixFits(buffer: Buffer, at: number, end: number): boolean {
    if (end > at && buffer[at] !== handshakeRecord) return false
    return !(end > at + 1 && buffer[at + 1] !== 3)
  }

  #addRecord(buffer: Buffer, from: number, length: number): 'more' | 'done' | 'bad' {
    if (this.#total > 0 && this.#gathered === 0) {
      // The usual case: all in one record, read where it is. Nothing may follow before the server has responded.
      if (length > this.#total) return 'bad'
      if (length === this.#total) return this.#hello(buffer, from + 4, from + length)
    }
    this.#message ??= Buffer.allocUnsafe(maxHelloBytes)
    if (this.#gathered + length > maxHelloBytes) return 'bad'
    buffer.copy(this.#message, this.#gathered, from, from + length)
    this.#gathered += length
    if (this.#total === 0) {
      if (this.#gathered < 4) return 'more'
      this.#total = 4 + this.#message.readUIntBE(1, 3)
      if (this.#total > maxHelloBytes) return 'bad'
    }
    if (this.#gathered > this.#total) return 'bad'
    return this.#gathered === this.#total ? this.#hello(this.#message, 4, this.#total) : 'more'
  }

  /** The body of the message. */
  #hello(buffer: Buffer, start: number, end: number): 'done' | 'bad' {
    let at = start + 2 + 32
    if (at + 1 > end || buffer[start] !== 3) return 'bad'
    const sessionBytes = buffer[at]!
    if (sessionBytes > 32) return 'bad'
    at += 1 + sessionBytes
    if (at + 2 > end) return 'bad'
    const cipherBytes = buffer.readUInt16BE(at)
    if (cipherBytes < 2 || cipherBytes % 2 !== 0) return 'bad'
    at += 2 + cipherBytes
    if (at + 1 > end) return 'bad'
    const compressionBytes = buffer[at]!
    if (compressionBytes < 1) return 'bad'
    at += 1 + compressionBytes
    // A hello of TLS 1.2 and before may end here.
    if (at === end) return 'done'
    if (at + 2 > end || at + 2 + buffer.readUInt16BE(at) !== end) return 'bad'
    at += 2
    let named = false
    while (at < end) {
      if (at + 4 > end) return 'bad'
      const type = buffer.readUInt16BE(at)
      const next = at + 4 + buffer.readUInt16BE(at + 2)
      if (next > end) return 'bad'
      if (type === serverNameExtension) {
        if (named || !this.#names(buffer, at + 4, next)) return 'bad'
        named = true
      } else if (type === alpnExtension) {
        if (this.#alpn !== undefined) return 'bad'
        this.#alpn = buffer
        this.#alpnStart = at + 6
        this.#alpnEnd = next
        this.offersOnlyAcme = next - at - 4 === onlyAcme.length && onlyAcme.compare(buffer, at + 4, next) === 0
      }
      at = next
    }
    return 'done'
  }

  /** Parses the server name list, which must have exactly one host name. */
  #names(buffer: Buffer, start: number, end: number): boolean {
    if (end - start < 5 || start + 2 + buffer.readUInt16BE(start) !== end || buffer[start + 2] !== hostNameType)
      return false
    const from = start + 5
    const length = buffer.readUInt16BE(start + 3)
    if (length === 0 || length > 253 || from + length !== end) return false
    for (let i = from; i < end; i++) if (!isHostByte(buffer[i]!)) return false
    this.serverName = buffer.toString('latin1', from, end).toLowerCase()
    return true
  }
}

/** Letters, digits, hyphen, dot, and underscore, which real names contain. */
function isHostByte(byte: number): boolean {
  return (
    (byte >= 0x61 && byte <= 0x7a) ||
    (byte >= 0x41 && byte <= 0x5a) ||
    (byte >= 0x30 && byte <= 0x39) ||
    byte === 0x2d ||
    byte === 0x2e ||
    byte === 0x5f
  )
}
