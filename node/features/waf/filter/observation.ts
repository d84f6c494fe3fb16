/** What `detect` mode tells the review about a request that `block` mode would refuse. It has no values. */
import { nextPowerOfTwo } from '../body-exclusion.ts'
import { homesOf, isDavMethod } from '../dav.ts'
import { withoutSecrets } from '../../../traffic/proxy/telemetry/url-secrets.ts'
import { fieldPatternOf, pathPatternOf } from '../generalize.ts'
import { decodeRequest, type EngineRequest, type Finding, type RequestShape } from './protocol.ts'

export interface BodyFacts {
  readonly hasBody: boolean
  readonly isOversized: boolean
  /** The body has at least this size. */
  readonly bodyBytes: number
}

/** The media type of a body, and its size as far as it is known. */
export function declaredBody(
  headers: EngineRequest['headers'],
  minBytes: number,
): { contentType: string; bodyBytes: number } {
  const header = (name: string): string => headers.find((one) => one[0] === name)?.[1] ?? ''
  return {
    contentType: header('content-type').split(';', 1)[0]!.trim().toLowerCase().slice(0, 80),
    bodyBytes: Math.max(minBytes, Number(header('content-length')) || 0),
  }
}

export function shapeOf(frame: Buffer, finding: Finding | undefined, body: BodyFacts): RequestShape {
  const { method, target, host, headers } = decodeRequest(frame)
  const header = (name: string): string => headers.find((one) => one[0] === name)?.[1] ?? ''
  const path = target.split('?', 1)[0]!
  const query = new Set(
    [...new URLSearchParams(target.slice(path.length)).keys()].map((key) => fieldPatternOf(`arg:${key}`)),
  )
  const exact = pathPatternOf(path, method)
  const homes = isDavMethod(method) ? homesOf(path, basicUserOf(header('authorization'))) : undefined
  const pattern = exact !== undefined && homes !== undefined ? pathPatternOf(homes, method)?.concat('*') : exact
  const isS3 = header('authorization').startsWith('AWS')
  const { contentType, bodyBytes } = declaredBody(headers, body.bodyBytes)
  return {
    method: method.slice(0, 20),
    path: pattern ?? withoutSecrets(path.slice(0, 128)),
    isPathUsable: pattern !== undefined,
    contentType,
    ...(body.isOversized && { bodyBytes: nextPowerOfTwo(bodyBytes) }),
    body: body.isOversized ? 'oversized' : body.hasBody ? 'inspected' : 'none',
    hasCredentials: ['cookie', 'authorization', 'x-api-key'].some((name) => header(name) !== ''),
    isS3,
    origin: originOf(header('sec-fetch-site'), header('origin') || header('referer'), host),
    fields: (finding?.fields ?? []).map((field) => ({ ...field, isInQuery: query.has(field.target) })),
  }
}

function basicUserOf(authorization: string): string {
  const token = /^basic +(\S+)$/i.exec(authorization)?.[1] ?? ''
  return Buffer.from(token, 'base64').toString().split(':', 1)[0]!
}

function originOf(fetchSite: string, page: string, host: string): RequestShape['origin'] {
  if (fetchSite.startsWith('same-')) return 'site'
  if (fetchSite === 'cross-site') return 'other'
  const from = URL.parse(page)?.hostname
  return from === undefined ? 'unknown' : from === URL.parse(`http://${host}`)?.hostname ? 'site' : 'other'
}
