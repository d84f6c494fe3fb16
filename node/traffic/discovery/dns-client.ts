/** Sends DNS queries over UDP, and over TCP when a response is truncated. Uses only sockets, never the thread pool. */
import { randomInt } from 'node:crypto'
import { clauses } from '../../../messages/en/common.ts'
import { discoveryMessages } from '../../../messages/en/discovery.ts'
import type { Message } from '../../../messages/message.ts'
import { exchangeDns, serverText, type DnsServer } from '../../base/dns/exchange.ts'
import { encodeQuery, readResponse, responseCodes } from '../../base/dns/message.ts'
import { ContactRecord } from '../../observe/dependencies/contact.ts'
import { readRecords, type DnsResponse, type QueryType, type Question } from './dns-message.ts'

/** A response that has records or says that there are none; else why no server gave one. */
export type QueryResult = DnsResponse | { readonly error: Message }

const attemptsPerServer = 2

export class DnsClient {
  /** Of all servers together. A name that does not exist is a success. */
  readonly contact = new ContactRecord(0)
  /** The server that responded last is asked first, so that a dead one does not delay every query. */
  #preferred = ''

  /** Never rejects. `name`: lower case, without the final dot. */
  async query(name: string, type: QueryType, servers: readonly DnsServer[], timeoutMs: number): Promise<QueryResult> {
    const isPreferred = (server: DnsServer): number => Number(serverText(server) === this.#preferred)
    const ordered = servers.toSorted((a, b) => isPreferred(b) - isPreferred(a))
    const errors = new Map<DnsServer, Message>()
    for (let attempt = 0; attempt < attemptsPerServer; attempt++) {
      for (const server of ordered) {
        const result = await ask(server, { id: randomInt(0x10000), name, type }, timeoutMs)
        if (!('error' in result)) {
          this.#preferred = serverText(server)
          this.contact.succeeded(Date.now())
          return result
        }
        errors.set(server, result.error)
      }
    }
    const error = clauses(servers.map((server) => errors.get(server) ?? ''))
    this.contact.failed(Date.now(), error)
    return { error }
  }
}

async function ask(server: DnsServer, question: Question, timeoutMs: number): Promise<QueryResult> {
  let result = await send('udp', server, question, timeoutMs)
  // A server without EDNS reports a format error; the TCP query does not use EDNS.
  if (!('error' in result) && (result.isTruncated || result.code === responseCodes.formatError)) {
    result = await send('tcp', server, question, timeoutMs)
  }
  if ('error' in result) return result
  const { code, isTruncated } = result
  if (isTruncated) return { error: discoveryMessages.truncated({ server: serverText(server) }) }
  if (code === responseCodes.ok || code === responseCodes.noSuchName) return result
  const codeText = code === responseCodes.serverFailure ? 'SERVFAIL' : code === responseCodes.refused ? 'REFUSED' : code
  return { error: discoveryMessages.serverError({ server: serverText(server), code: codeText }) }
}

async function send(over: 'udp' | 'tcp', to: DnsServer, question: Question, timeoutMs: number): Promise<QueryResult> {
  const query = encodeQuery(question, over === 'udp')
  const decode = (bytes: Buffer): DnsResponse | undefined =>
    readResponse(bytes, query, (reader) => readRecords(reader, question))
  const result = await exchangeDns(to, query, { over, timeoutMs, decode })
  if (result.ok) return result.value
  const server = serverText(to)
  if (typeof result.cause === 'string') return { error: discoveryMessages.timeout({ server }) }
  return { error: discoveryMessages.unreachable({ server, code: result.cause.code ?? 'EIO' }) }
}
