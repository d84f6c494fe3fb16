/** Stores backups in an S3 bucket: PutObject, ListObjectsV2 and DeleteObject, with AWS Signature Version 4. */
import { createHash, createHmac, hash } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { MessageError } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import { sendOutbound } from '../../../base/http-client/outbound.ts'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { readBody } from '../../../base/http-client/send.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { CredentialRefused } from '../../../observe/budget/gate.ts'
import { backupsMessages } from '../messages/en.ts'
import type { S3 } from '../schema.ts'
import type { Store } from './store.ts'

const mebibyte: number = 1024 * 1024
const defaultRegion: string = 'us-east-1'
const maxListPages: number = 100
/** Not `AccessDenied`, which concerns one permission, nor `RequestTimeTooSkewed`. */
const refusalCodes: ReadonlySet<string | undefined> = new Set(['InvalidAccessKeyId', 'SignatureDoesNotMatch'])
const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

/** The texts of all XML elements with this name. */
const textsOf = (xml: string, element: string): string[] =>
  [...xml.matchAll(new RegExp(`<${element}>([^<]*)<`, 'g'))].map((match) =>
    match[1]!.replaceAll(/&(amp|lt|gt|quot|apos);/g, (_entity, name: string) => entities[name]!),
  )

/** The signature needs everything encoded except the unreserved characters of RFC 3986. */
const encode = (text: string): string =>
  encodeURIComponent(text).replaceAll(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  )

/** `settings` has its secret in clear. `ca`: PEM; undefined for the system’s CAs. */
export function s3Store(settings: S3, ca: string | undefined, signal: AbortSignal): Store {
  const { origin } = new URL(settings.endpoint)
  const bucketUrl =
    settings.virtualHosted === true
      ? origin.replace('//', `//${settings.bucket}.`)
      : `${origin}/${encode(settings.bucket)}`
  const folder = settings.folder?.replace(/\/?$/, '/') ?? ''

  async function call(method: string, target: string, body?: Buffer): Promise<string> {
    const url = new URL(bucketUrl + target)
    const { sha256, md5 } = await inSlices(digestsOf(body ?? Buffer.alloc(0)))
    const signed = {
      // Buckets with Object Lock require it.
      ...(body === undefined ? {} : { 'content-md5': md5 }),
      host: url.host,
      'x-amz-content-sha256': sha256,
      'x-amz-date': new Date().toISOString().replaceAll(/[-:]|\.\d+/g, ''),
    }
    const headers = { ...signed, authorization: authorizationOf(settings, method, url, signed), 'user-agent': 'haechi' }
    const { status, body: incoming } = await sendOutbound(url, {
      method,
      headers,
      body,
      allowed: collectorRule,
      ca,
      signal,
      timeout: 60_000,
    })
    const xml = String(await readBody(incoming, 4 * mebibyte, () => new MessageError(backupsMessages.badListing())))
    if (status >= 200 && status < 300) return xml
    const cause = [status, ...textsOf(xml, 'Code'), ...textsOf(xml, 'Message')]
      .join(' ')
      .replaceAll(/\p{Cc}/gu, ' ')
      .slice(0, 300)
    const message = backupsMessages.s3Failed({ method, cause: withRemedy(cause, incoming, xml, settings) })
    const isRefused = status === 401 || refusalCodes.has(textsOf(xml, 'Code')[0])
    throw isRefused ? new CredentialRefused(message) : new MessageError(message)
  }

  return {
    put: async (name, content) => void (await call('PUT', `/${folder}${name}`, content)),
    async list(prefix) {
      const names: string[] = []
      for (let page = 0, after = ''; page < maxListPages; page++) {
        const xml = await call('GET', `?${after}list-type=2&prefix=${encode(folder + prefix)}`)
        if (!xml.includes('<ListBucketResult')) break
        for (const key of textsOf(xml, 'Key')) if (key.startsWith(folder + prefix)) names.push(key.slice(folder.length))
        const [token = ''] = textsOf(xml, 'NextContinuationToken')
        if (token === '') return names
        after = `continuation-token=${encode(token)}&`
      }
      throw new MessageError(backupsMessages.badListing())
    },
    async remove(names) {
      for (const name of names) await call('DELETE', `/${folder}${name}`)
    },
  }
}

/** Adds the setting to change if the bucket is elsewhere. A redirect cannot be followed, as the host is signed. */
function withRemedy(cause: string, { statusCode = 0, headers }: IncomingMessage, xml: string, settings: S3): Reason {
  const region = String(headers['x-amz-bucket-region'] ?? textsOf(xml, 'Region')[0] ?? '')
  const isRedirect = statusCode >= 300 && statusCode < 400
  const isOtherRegion = statusCode === 400 && region !== (settings.region ?? defaultRegion)
  if ((isRedirect || isOtherRegion) && /^[\w-]{1,64}$/.test(region)) return backupsMessages.s3Region({ cause, region })
  const target = textsOf(xml, 'Endpoint')[0] ?? URL.parse(headers.location ?? '')?.origin ?? ''
  return isRedirect && /^[!-~]{1,300}$/.test(target) ? backupsMessages.s3Redirect({ cause, target }) : cause
}

function* digestsOf(body: Buffer): Steps<{ readonly sha256: string; readonly md5: string }> {
  const [sha256, md5] = [createHash('sha256'), createHash('md5')]
  for (let start = 0; start < body.length; start += mebibyte) {
    for (const digest of [sha256, md5]) digest.update(body.subarray(start, start + mebibyte))
    yield
  }
  return { sha256: sha256.digest('hex'), md5: md5.digest('base64') }
}

/** The headers and the URL's query must be sorted by name. */
function authorizationOf(
  { accessKeyId, secretAccessKey, region = defaultRegion }: S3,
  method: string,
  url: URL,
  headers: Readonly<Record<'x-amz-date' | 'x-amz-content-sha256', string>>,
): string {
  const time = headers['x-amz-date']
  const names = Object.keys(headers).join(';')
  const lines = Object.entries(headers).map(([name, value]) => `${name}:${value}`)
  const request = [method, url.pathname, url.search.slice(1), ...lines, '', names, headers['x-amz-content-sha256']]
  const scope = [time.slice(0, 8), region, 's3', 'aws4_request']
  const toSign = ['AWS4-HMAC-SHA256', time, scope.join('/'), hash('sha256', request.join('\n'))].join('\n')
  const signature = [...scope, toSign].reduce<Buffer>(
    (key, part) => createHmac('sha256', key).update(part).digest(),
    Buffer.from(`AWS4${secretAccessKey}`),
  )
  return `AWS4-HMAC-SHA256 Credential=${accessKeyId}/${scope.join('/')}, SignedHeaders=${names}, Signature=${signature.toString('hex')}`
}
