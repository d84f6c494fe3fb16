/** The narrowest exclusion for a body that is too large, or that the rules cannot read. Pure. */
import { scopeOf } from './generalize.ts'
import type { WafExclusion } from './schema.ts'
import { inspectedBytesRange, wafContentTypePattern } from './values.ts'

interface Body {
  readonly method: string
  /** In lower case, and without parameters. */
  readonly contentType: string
  /** Only of a body that was too large. */
  readonly bodyBytes?: number
}

const multipart = 'multipart/form-data'
const htmlFormTypes = ['application/x-www-form-urlencoded', multipart]
const parsedType = /^(?:application\/(?:[a-z\d.-]+\+)?(?:json|xml)|text\/xml)$/
const typeSyntax = new RegExp(wafContentTypePattern)
/** The next form may be this many times larger than the largest so far. */
const headroom = 4

/** Whether the rules read the body as fields. A sign-in can have the same path, method and type as such a request. */
export const isForm = ({ method, contentType }: Body): boolean =>
  method === 'POST' && (htmlFormTypes.includes(contentType) || parsedType.test(contentType))

export const nextPowerOfTwo = (bytes: number): number => 2 ** Math.ceil(Math.log2(bytes))

/** @returns undefined if no limit is high enough */
export function higherLimit(form: Body, pattern: string): WafExclusion | undefined {
  const { method, contentType, bodyBytes = 256 * 1024 } = form
  const { maximum } = inspectedBytesRange
  // The size of a multipart body includes its files, which do not count.
  if ((bodyBytes > maximum && contentType !== multipart) || !typeSyntax.test(contentType)) return undefined
  const maxInspectedBytes = Math.min(maximum, headroom * nextPowerOfTwo(bodyBytes))
  return { maxInspectedBytes, method, contentType, ...scopeOf(pattern) }
}

/** @returns undefined if the exclusion would cover the whole site, or HTML forms */
export function asFiles({ method, contentType }: Body, pattern: string): WafExclusion | undefined {
  if (pattern === '/' || !/^[A-Z]{1,20}$/.test(method)) return undefined
  // The next file can have any type, and no form has these methods.
  if (method === 'PUT' || (method === 'PATCH' && !parsedType.test(contentType)))
    return { files: true, method, ...scopeOf(pattern) }
  const type = contentType.replace(/^(image|audio|video)\/.*/, '$1/*') || 'none'
  if (htmlFormTypes.includes(type) || !typeSyntax.test(type) || /^(?:application|multipart|text)\/\*/.test(type))
    return undefined
  return { files: true, method, contentType: type, ...scopeOf(pattern) }
}
