/** PostgreSQL check (frontend/backend protocol 3.0): startup, login, and `pg_is_in_recovery()` for the role. */
import { createHash } from 'node:crypto'
import { healthMessages } from '../../../../messages/en/health.ts'
import { CheckFailure, ServerError, serverError, unexpected, type Channel, type Protocol } from './channel.ts'
import type { FoundServer } from '../probe/target.ts'
import { Scram } from './scram.ts'

const protocolVersion = 0x3_0000
const sslRequestCode = 80_877_103
const Authentication = { ok: 0, cleartext: 3, md5: 5, sasl: 10, saslContinue: 11, saslFinal: 12 } as const

export const checkPostgresql: Protocol = async (channel, { user = '', password, database = 'postgres', role, tls }) => {
  if (tls === 'negotiated') {
    send(channel, '', int32(sslRequestCode))
    if ((await channel.read(1)).toString() !== 'S') throw new CheckFailure(healthMessages.tlsNotOffered())
    await channel.startTls()
  }
  const parameters = ['user', user, 'database', database, 'application_name', 'haechi-health-check']
  send(channel, '', int32(protocolVersion), `${parameters.join('\0')}\0\0`)
  const request = await receive(channel, 'R')
  if (request.readInt32BE(0) !== Authentication.ok) {
    // A server that asks for a password accepts connections: one that is starting or stopping sends an error instead.
    if (password === undefined && role === undefined) return undefined
    if (password === undefined) throw new CheckFailure(healthMessages.passwordRequired())
    await logIn(channel, request, user, password)
    await receiveAuthentication(channel, Authentication.ok)
  }
  await receive(channel, 'Z')
  const found = role === undefined ? undefined : await queryRole(channel)
  send(channel, 'X')
  return found
}

async function logIn(channel: Channel, request: Buffer, user: string, password: string): Promise<void> {
  const method = request.readInt32BE(0)
  const data = request.subarray(4)
  if (method === Authentication.cleartext) return send(channel, 'p', `${password}\0`)
  if (method === Authentication.md5) {
    const stored = createHash('md5')
      .update(password + user)
      .digest('hex')
    return send(channel, 'p', `md5${createHash('md5').update(stored).update(data).digest('hex')}\0`)
  }
  if (method !== Authentication.sasl || !data.toString().split('\0').includes('SCRAM-SHA-256')) {
    throw new CheckFailure(healthMessages.unsupportedAuthentication({ method }))
  }
  const scram = new Scram()
  send(channel, 'p', 'SCRAM-SHA-256\0', int32(scram.clientFirst.length), scram.clientFirst)
  send(
    channel,
    'p',
    await scram.clientFinal(await receiveAuthentication(channel, Authentication.saslContinue), password),
  )
  scram.verify(await receiveAuthentication(channel, Authentication.saslFinal))
}

/** Every user can see whether a WAL receiver is connected, although not its details. */
const hasStopped = 'pg_catalog.pg_is_wal_replay_paused() OR NOT EXISTS (SELECT FROM pg_catalog.pg_stat_wal_receiver)'

/** The same through every connection pooler in front of a server, whatever the session's time zone. */
const startTime = 'EXTRACT(epoch FROM pg_catalog.pg_postmaster_start_time())'

async function queryRole(channel: Channel): Promise<FoundServer> {
  if (!(await queryBoolean(channel, 'pg_catalog.pg_is_in_recovery()')))
    return { role: 'primary', instance: await queryValue(channel, startTime).catch(ignoreRefusal) }
  return { role: (await queryBoolean(channel, hasStopped).catch(ignoreRefusal)) ? 'stopped-replica' : 'replica' }
}

/** Not every compatible server has all functions, and access to them can be revoked. */
function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof ServerError)) throw error
}

async function queryBoolean(channel: Channel, expression: string): Promise<boolean> {
  const value = await queryValue(channel, expression)
  if (value !== 't' && value !== 'f') throw unexpected(Buffer.from(value, 'latin1'))
  return value === 't'
}

/** The first 64 characters of the value. */
async function queryValue(channel: Channel, expression: string): Promise<string> {
  send(channel, 'Q', `SELECT ${expression}\0`)
  const row = await receive(channel, 'D')
  await receive(channel, 'Z')
  // The value follows the column count and its own length.
  return row.toString('latin1', 6, 70)
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

/** @param type empty for the messages that start a connection */
function send(channel: Channel, type: string, ...parts: readonly (Buffer | string)[]): void {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  channel.write(Buffer.concat([Buffer.from(type), int32(body.length + 4), body]))
}

/** The body of the next message of this type. Messages before it are skipped, unless one is an error. */
async function receive(channel: Channel, wanted: string): Promise<Buffer> {
  for (;;) {
    const header = await channel.peek(5)
    const type = header.toString('latin1', 0, 1)
    const length = header.readInt32BE(1)
    if (length < 4) throw unexpected(channel.buffered)
    const body = (await channel.read(1 + length)).subarray(5)
    if (type === wanted) return body
    if (type !== 'E') continue
    throw serverError(
      body
        .toString()
        .split('\0')
        .find((field) => field.startsWith('M'))
        ?.slice(1) ?? '',
    )
  }
}

async function receiveAuthentication(channel: Channel, code: number): Promise<string> {
  const body = await receive(channel, 'R')
  if (body.readInt32BE(0) !== code) throw unexpected(body)
  return body.toString('latin1', 4)
}
