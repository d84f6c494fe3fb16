/** A browser repeats a page's query in the Referer of each request that the page makes, including its free text. */
import { isForHost } from '../../exclusion-host.ts'
import { fieldMatcher, pathMatcher } from '../../patterns.ts'
import type { WafExclusion } from '../../schema.ts'
import type { Transaction } from '../library/library.ts'
import { percentDecoded, placeholder } from './free-text.ts'

export type RefererMask = (headers: Transaction['headers'], host: string) => Transaction['headers']

const pageUrl = /^https?:\/\/([^/?#]+)(\/[^?#]*)(?=\?)/
/** Matches only values as forms and `encodeURIComponent` write them, which are harmless in a log or on a page. */
const encodedPair = /(?<=^\?|&)([^=&]{1,512})=[\w%+.*~!()-]+(?=&|$)/g

/** @returns a function that replaces the free text in the URL of a page of the same host */
export function refererMask(exclusions: readonly WafExclusion[]): RefererMask {
  const entries = exclusions
    .filter(({ freeText }) => freeText?.startsWith('arg:'))
    .filter(({ method = 'GET', contentType = 'none' }) => method === 'GET' && contentType === 'none')
    .map((one) => ({ host: one.host?.toLowerCase(), isPath: pathMatcher(one), isField: fieldMatcher(one.freeText!) }))
  if (entries.length === 0) return (headers) => headers
  const masked = (url: string, host: string): string => {
    const [page, pageHost, path] = pageUrl.exec(url) ?? []
    if (page === undefined || pageHost !== host) return url
    const own = entries.filter((one) => isForHost(one.host, host) && one.isPath(path!))
    const maskPair = (pair: string, name: string): string =>
      own.some(({ isField }) => isField(`arg:${percentDecoded(name)}`)) ? `${name}=${placeholder}` : pair
    return page + url.slice(page.length).replace(encodedPair, maskPair)
  }
  return (headers, host) => headers.map((one) => (one[0] === 'referer' ? ['referer', masked(one[1], host)] : one))
}
