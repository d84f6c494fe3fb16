/**
 * MySQL and MariaDB check (client/server protocol 4.1): login, queries for the role, and COM_QUIT.
 *
 * The server blocks a host after `max_connect_errors` interrupted handshakes, while a denied login does not count. So a
 * check that already knows that it has failed still completes the handshake, without its password.
 */
import { healthMessages } from '../../../../messages/en/health.ts'
import type { ProbeTarget } from '../probe/target.ts'
import { printable } from '../probe/sockets.ts'
import { CheckFailure, serverError, unexpected, type Channel, type Protocol } from './channel.ts'
import { cachingPlugin, encryptPassword, firstResponse, nativePlugin } from './mysql-password.ts'
import { queryRole } from './mysql-role.ts'

const Capability = {
  longPassword: 0x1,
  protocol41: 0x200,
  ssl: 0x800,
  secureConnection: 0x8000,
  pluginAuth: 0x8_0000,
} as const
/** The first byte of a packet from the server. */
const Marker = { ok: 0x00, moreData: 0x01, greeting: 0x0a, authSwitch: 0xfe, eof: 0xfe, error: 0xff } as const
const Length = { null: 0xfb, twoBytes: 0xfc } as const
const Command = { quit: 0x01, query: 0x03 } as const
const Caching = { requestPublicKey: 2, fastAuthSuccess: 3, fullAuthRequired: 4 } as const
const utf8mb4 = 45
const nonceBytes = 20
const maxLoginPackets = 8

class Packets {
  readonly channel: Channel
  #sequence = 0

  constructor(channel: Channel) {
    this.channel = channel
  }

  /** The next payload. Throws for an error packet. */
  async receive(): Promise<Buffer> {
    const header = await this.channel.peek(4)
    this.#sequence = header[3]! + 1
    const payload = (await this.channel.read(4 + header.readUIntLE(0, 3))).subarray(4)
    if (payload[0] !== Marker.error) return payload
    throw serverError(`${payload.readUInt16LE(1)} ${payload.toString('utf8', 3).replace(/^#.{5}/, '')}`)
  }

  send(...parts: readonly Buffer[]): void {
    const packet = Buffer.concat([Buffer.alloc(4), ...parts])
    packet.writeUIntLE(packet.length - 4, 0, 3)
    packet[3] = this.#sequence++
    this.channel.write(packet)
  }

  command(code: number, text = ''): void {
    this.#sequence = 0
    this.send(Buffer.of(code), Buffer.from(text))
  }
}

export const checkMysql: Protocol = async (channel, target) => {
  const packets = new Packets(channel)
  const login = new Login(packets, target)
  await login.run().catch((error: unknown) => {
    throw login.failure ?? error
  })
  try {
    if (login.failure !== undefined) throw login.failure
    return target.role === undefined ? undefined : await queryRole((text) => query(packets, text))
  } finally {
    packets.command(Command.quit)
  }
}

class Login {
  /** Why the check fails whatever the server says to the login. */
  failure: CheckFailure | undefined
  readonly #packets: Packets
  readonly #target: ProbeTarget
  #secure: boolean
  #nonce: Buffer = Buffer.alloc(0)

  constructor(packets: Packets, target: ProbeTarget) {
    this.#packets = packets
    this.#target = target
    this.#secure = target.tls === 'direct'
  }

  get #password(): string {
    return this.failure === undefined ? (this.#target.password ?? '') : ''
  }

  /** Resolves when the server has accepted the login. */
  async run(): Promise<void> {
    const packets = this.#packets
    const { capabilities, nonce, plugin } = parseGreeting(await packets.receive())
    this.#nonce = nonce
    const wantsTls = this.#target.tls === 'negotiated'
    const usesTls = wantsTls && (capabilities & Capability.ssl) !== 0
    const header = responseHeader(usesTls)
    if (usesTls) {
      packets.send(header)
      this.failure = await packets.channel.startTlsUnverified()
      this.#secure = true
    } else if (wantsTls) this.failure = new CheckFailure(healthMessages.tlsNotOffered())
    // The server asks for a switch if the account has another plugin.
    const first = plugin === cachingPlugin ? cachingPlugin : nativePlugin
    const response = this.#respondTo(first)
    const user = Buffer.from(`${this.#target.user ?? ''}\0`)
    packets.send(header, user, Buffer.of(response.length), response, Buffer.from(`${first}\0`))
    for (let count = 0; count < maxLoginPackets; count++) {
      const packet = await packets.receive()
      if (packet[0] === Marker.ok) return
      if (packet[0] === Marker.authSwitch) this.#switchPlugin(packet)
      else if (packet[0] === Marker.moreData) this.#continue(packet.subarray(1))
      else throw unexpected(packet)
    }
    throw new CheckFailure(healthMessages.loginUnfinished())
  }

  #respondTo(plugin: string): Buffer {
    const response = firstResponse(plugin, this.#password, this.#nonce, this.#secure)
    if (response !== undefined) return response
    this.failure ??= new CheckFailure(
      healthMessages.unsupportedAuthentication({ method: printable(Buffer.from(plugin)) }),
    )
    // MariaDB takes an Ed25519 signature of the wrong length for a broken handshake.
    return plugin === 'client_ed25519' ? Buffer.alloc(64, 1) : Buffer.of(0)
  }

  #switchPlugin(packet: Buffer): void {
    const end = packet.indexOf(0)
    if (end < 0) throw unexpected(packet)
    this.#nonce = packet.subarray(end + 1, end + 1 + nonceBytes)
    this.#packets.send(this.#respondTo(packet.toString('latin1', 1, end)))
  }

  /** `data`: a status of `caching_sha2_password`, or the public key that was requested. */
  #continue(data: Buffer): void {
    if (data.length > 1) this.#packets.send(encryptPassword(this.#password, this.#nonce, data))
    else if (data[0] === Caching.fullAuthRequired) {
      this.#packets.send(this.#secure ? Buffer.from(`${this.#password}\0`) : Buffer.of(Caching.requestPublicKey))
    } else if (data[0] !== Caching.fastAuthSuccess) throw unexpected(data)
  }
}

/** HandshakeV10. */
function parseGreeting(packet: Buffer): { capabilities: number; nonce: Buffer; plugin: string } {
  // Behind the server version and the connection id.
  const at = packet.indexOf(0) + 5
  if (packet[0] !== Marker.greeting || packet.length < at + 39) throw unexpected(packet)
  const pluginAt = at + 27 + Math.max(13, packet[at + 16]! - 8)
  return {
    capabilities: packet.readUInt16LE(at + 9),
    nonce: Buffer.concat([packet.subarray(at, at + 8), packet.subarray(at + 27, at + 39)]),
    plugin: packet.toString('latin1', pluginAt).split('\0')[0]!,
  }
}

/** The fixed start of HandshakeResponse41. Sent alone, it is the SSLRequest. */
function responseHeader(tls: boolean): Buffer {
  const { longPassword, protocol41, secureConnection, pluginAuth, ssl } = Capability
  const header = Buffer.alloc(32)
  header.writeUInt32LE(longPassword | protocol41 | secureConnection | pluginAuth | (tls ? ssl : 0), 0)
  header.writeUInt32LE(0xff_ffff, 4)
  header[8] = utf8mb4
  return header
}

async function query(packets: Packets, text: string): Promise<string[][]> {
  packets.command(Command.query, text)
  if ((await packets.receive())[0] === Marker.ok) return []
  // After the column count come the column definitions, then the rows; each part ends with an EOF packet.
  while ((await packets.receive())[0] !== Marker.eof);
  const rows: string[][] = []
  for (let row = await packets.receive(); row[0] !== Marker.eof; row = await packets.receive()) rows.push(parseRow(row))
  return rows
}

/** Length-encoded strings below 64 KiB. NULL becomes the empty string. */
function parseRow(row: Buffer): string[] {
  const values: string[] = []
  for (let at = 0; at < row.length;) {
    const first = row[at]!
    const start = at + (first === Length.twoBytes ? 3 : 1)
    at = start + (first === Length.twoBytes ? row.readUInt16LE(at + 1) : first === Length.null ? 0 : first)
    if (first > Length.twoBytes || at > row.length) throw unexpected(row)
    values.push(row.toString('latin1', start, at))
  }
  return values
}
