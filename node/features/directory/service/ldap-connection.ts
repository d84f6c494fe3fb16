/** One verified TLS connection to an LDAP server. It never reconnects, so nothing is ever sent in plain text. */
import { on, once } from 'node:events'
import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls, type TLSSocket } from 'node:tls'
import { BerReader, Client, ExtendedRequest } from 'ldapts'
import { causeOf, MessageError } from '../../../../messages/message.ts'
import { directoryMessages } from '../messages/en.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'
import type { Step } from './check.ts'
import { trustSystemCas } from '../../../base/x509/system-cas.ts'

const startTlsOid = '1.3.6.1.4.1.1466.20037'
const maxStartTlsBytes = 4096
const maxBytesPerStep = 4 * 1024 * 1024
const unknownIssuerCodes = /^UNABLE_TO_(?:VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT)|SELF_SIGNED_CERT/

export class LdapConnection {
  readonly client: Client
  readonly #server: string
  readonly #timeoutMs: number
  readonly #steps: Step[]
  readonly #sockets: Socket[] = []
  /** The client gets this socket once. */
  #verified: TLSSocket | undefined
  #stepBytes = 0

  /** @param steps gets the result of each step */
  constructor(server: string, timeoutMs: number, steps: Step[]) {
    this.#server = server
    this.#timeoutMs = timeoutMs
    this.#steps = steps
    const takeSocket = (): TLSSocket => {
      const socket = this.#verified
      this.#verified = undefined
      if (socket?.readyState !== 'open') throw new MessageError(directoryMessages.connectionClosed())
      return socket
    }
    this.client = new Client({ url: server.replace(/^ldap:/, 'ldaps:'), createSecureConnection: takeSocket })
  }

  /** @param ca PEM; undefined: the system’s CAs */
  async open(ca: string | undefined): Promise<void> {
    const url = new URL(this.#server)
    const host = url.hostname.replaceAll(/[[\]]/g, '')
    const usesStartTls = url.protocol === 'ldap:'
    const socket = this.#own(connect({ host, port: Number(url.port || (usesStartTls ? 389 : 636)), noDelay: true }))
    await this.step('connect', () => once(socket, 'connect'))
    await this.step('tls', async () => {
      if (usesStartTls) await requestStartTls(socket)
      const servername = isIP(host) === 0 ? host : ''
      if (ca === undefined) trustSystemCas()
      const secure = this.#own(connectTls({ socket, host, servername, ca, rejectUnauthorized: true }))
      await once(secure, 'secureConnect').catch((error: NodeJS.ErrnoException) => {
        if (!unknownIssuerCodes.test(error.code ?? '')) throw error
        const cause = causeOf(error)
        throw new MessageError(directoryMessages.untrustedCertificate({ cause }))
      })
      secure.on('data', ({ length }: Buffer) => {
        this.#stepBytes += length
        if (this.#stepBytes > maxBytesPerStep) secure.destroy(new Error('the response is larger than 4 MiB'))
      })
      this.#verified = secure
    })
  }

  /** Runs and records one step. Throws if it fails or takes too long. */
  async step<T>(step: Step['step'], run: () => Promise<T>, describe?: (value: T) => Step['detail']): Promise<T> {
    let timer: NodeJS.Timeout | undefined
    const timeout = new Promise<never>((_resolve, reject) => {
      const ms = this.#timeoutMs
      timer = setTimeout(() => reject(new MessageError(directoryMessages.timeout({ ms }))), ms)
    })
    this.#stepBytes = 0
    try {
      const value = await Promise.race([run(), timeout])
      this.#steps.push({ server: this.#server, step, ok: true, detail: describe?.(value) ?? '' })
      return value
    } catch (error) {
      this.#steps.push({ server: this.#server, step, ok: false, detail: describeError(error) })
      throw error
    } finally {
      clearTimeout(timer)
    }
  }

  close(): void {
    void this.client.unbind().catch(() => undefined)
    for (const socket of this.#sockets.toReversed()) socket.destroy()
  }

  #own<T extends Socket>(socket: T): T {
    // The step in progress reports the error.
    this.#sockets.push(socket.on('error', () => undefined))
    return socket
  }
}

/** RFC 4511 §4.14. The client never sees this response, so plain text cannot pass for a later, protected one. */
async function requestStartTls(socket: Socket): Promise<void> {
  socket.write(new ExtendedRequest({ messageId: 1, oid: startTlsOid }).write())
  let received = Buffer.alloc(0)
  for await (const [chunk] of on(socket, 'data', { close: ['close'] })) {
    received = Buffer.concat([received, chunk as Buffer])
    if (received[0] !== 0x30 || received.length > maxStartTlsBytes) break
    const reader = new BerReader(received)
    if (reader.readSequence() === null || reader.remain < reader.length) continue
    if (reader.readInt() === 1 && reader.readSequence() !== null && reader.readEnumeration() === 0) return
    break
  }
  throw new MessageError(directoryMessages.noStartTls())
}

function describeError(error: unknown): Step['detail'] {
  const first: unknown = error instanceof AggregateError ? error.errors[0] : error
  const cause = explainConnectionError(first) ?? causeOf(first)
  if (typeof cause !== 'string') return cause
  // Servers often send only a result code, which the name of the error explains.
  const name = error instanceof Error && error.name !== 'Error' ? `${error.name}: ` : ''
  return (
    name +
    cause
      .replaceAll(/\p{Cc}/gu, ' ')
      .trim()
      .slice(0, 300)
  )
}
