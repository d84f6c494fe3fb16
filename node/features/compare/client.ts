/** Sends requests to one fixed address. A request chooses Host and SNI, never the destination. */
import { createHash } from 'node:crypto'
import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { isIP } from 'node:net'
import { pipeline, type Transform } from 'node:stream'
import { createBrotliDecompress, createUnzip, createZstdDecompress } from 'node:zlib'
import type { LoggedRequest } from './parse.ts'
import { trustSystemCas } from '../../base/x509/system-cas.ts'

const maxBodyBytes = 64 * 1024 * 1024
const maxTextBytes = 256 * 1024
const decoders = new Map<string, () => Transform>([
  ['gzip', createUnzip],
  ['deflate', createUnzip],
  ['br', createBrotliDecompress],
  ['zstd', createZstdDecompress],
])

export interface ClientSettings {
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string>>
  readonly timeoutMs: number
  readonly ca: string | undefined
  readonly insecure: boolean
}

/** A response, or the failure to get one. */
export interface Sample {
  /** 0 without a response. */
  readonly status: number
  /** Why the response is missing or incomplete. */
  readonly error?: string
  readonly headers: NodeJS.Dict<string[]>
  /** Length and hash of the decoded body. */
  readonly digest: string
  /** The start of the decoded body. */
  readonly text: string
}

/** Whether a request may be sent more than once. */
export const isSafe = (method: string): boolean => ['GET', 'HEAD', 'OPTIONS'].includes(method)

/** Holds at most one connection, for one request at a time. */
export class Client {
  readonly #address: URL
  readonly #settings: ClientSettings
  #agent: http.Agent | undefined
  #servername: string | undefined

  constructor(address: URL, settings: ClientSettings) {
    this.#address = address
    this.#settings = settings
  }

  async send(logged: LoggedRequest, host: string, signal: AbortSignal): Promise<Sample> {
    const { headers, timeoutMs, ca, insecure } = this.#settings
    const secure = this.#address.protocol === 'https:'
    const name = host.replace(/\.?(?::\d+)?$/, '')
    const servername = !secure || name.startsWith('[') || isIP(name) !== 0 ? '' : name
    if (servername !== this.#servername || !isSafe(logged.method)) this.close()
    this.#servername = servername
    if (secure && ca === undefined && !insecure) trustSystemCas()
    this.#agent ??= secure
      ? new https.Agent({ keepAlive: true, servername, ca, rejectUnauthorized: !insecure })
      : new http.Agent({ keepAlive: true })
    const request = (secure ? https : http).request(this.#address, {
      agent: this.#agent,
      method: logged.method,
      path: logged.target,
      maxHeaderSize: 64 * 1024,
      headers: {
        host,
        accept: '*/*',
        'accept-encoding': 'gzip',
        'user-agent': logged.userAgent ?? 'haechi-compare',
        ...(logged.referer === undefined ? {} : { referer: logged.referer }),
        ...headers,
      },
    })
    let response: IncomingMessage | undefined
    const cancel = (): void => void (response ?? request).destroy(new Error('timeout'))
    const timer = setTimeout(cancel, timeoutMs)
    signal.addEventListener('abort', cancel)
    try {
      response = await new Promise<IncomingMessage>((resolve, reject) => {
        request.on('response', resolve).on('error', reject)
        request.on('close', () => reject(new Error('connection closed'))).end()
      })
      return {
        status: response.statusCode!,
        headers: response.headersDistinct,
        ...(await readBody(response, logged.method)),
      }
    } catch (cause) {
      this.close()
      const error = (cause as NodeJS.ErrnoException).code ?? (cause as Error).message
      // The server may have closed the idle connection just as the request left.
      if (response === undefined && request.reusedSocket && error === 'ECONNRESET' && !signal.aborted)
        return this.send(logged, host, signal)
      return { status: response?.statusCode ?? 0, error, headers: {}, digest: '', text: '' }
    } finally {
      clearTimeout(timer)
      signal.removeEventListener('abort', cancel)
    }
  }

  close(): void {
    this.#agent?.destroy()
    this.#agent = undefined
  }
}

async function readBody(response: IncomingMessage, method: string): Promise<Pick<Sample, 'digest' | 'text'>> {
  const { statusCode, headers } = response
  const isEmpty = method === 'HEAD' || statusCode === 204 || statusCode === 304 || headers['content-length'] === '0'
  const decoder = isEmpty ? undefined : decoders.get(headers['content-encoding']?.toLowerCase() ?? '')
  const body: AsyncIterable<Buffer> = decoder === undefined ? response : pipeline(response, decoder(), () => undefined)
  const hash = createHash('sha256')
  let length = 0
  let text = ''
  for await (const chunk of body) {
    length += chunk.length
    if (length > maxBodyBytes) throw new Error('body larger than 64 MiB')
    hash.update(chunk)
    text += chunk.toString('latin1', 0, maxTextBytes - text.length)
  }
  return { digest: `${length} bytes, hash ${hash.digest('hex').slice(0, 16)}`, text }
}
