/** Which requests get a `fallback` page, and how long caches may keep it. */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'

const accept = ascii('accept')
const cacheControl = ascii('cache-control')
/** CDNs and old caches obey these instead of Cache-Control. */
const otherLifetimes = ['cdn-cache-control', 'surrogate-control', 'expires'].map(ascii)
const noCache = ascii('Cache-Control: private, no-cache\r\n')
const noStore = ascii('Cache-Control: no-store\r\n')

/** Set if the response is a fallback in HTML. */
export const servesFallback = new ExchangeSlot<true>()

/**
 * Whether a request that has found no file is for a page. A name with a dot may be `a.js` or `jane.doe`, and only the
 * client knows: a browser lists `text/html` when it opens a page, but not for a script, a style, an image or `fetch`.
 * @param path undefined: it cannot be decoded
 */
export function asksForPage(path: string | undefined, head: Head): boolean {
  if (path !== undefined && path.lastIndexOf('.') <= path.lastIndexOf('/')) return true
  for (let field = head.find(accept); field >= 0; field = head.find(accept, field + 1))
    if (/text\/html/i.test(head.valueAt(field))) return true
  return false
}

/**
 * The page has the URL of a file that may exist after the next deployment, so the lifetime that `headers` gives to
 * the files of its path must not apply to it.
 */
export const fallbackCaching: FilterFactory = ({ route }) =>
  route?.static?.fallback === undefined
    ? undefined
    : {
        onResponseHead(exchange, head) {
          if (servesFallback.get(exchange) === true) removeLifetime(head)
        },
      }

/** A file has no such fields of its own, so all are added lines. */
function removeLifetime(head: Head): void {
  for (const name of otherLifetimes) head.removeAdded(name)
  const lines: string[] = []
  for (let at = head.findAdded(cacheControl); at >= 0; at = head.findAdded(cacheControl, head.addedLineEnd(at)))
    lines.push(head.added.toString('latin1', at, head.addedLineEnd(at)))
  const forbidsStoring = lines.some((line) => /no-store/i.test(line))
  if (forbidsStoring && lines.length === 1) return
  head.removeAdded(cacheControl)
  head.addLines(forbidsStoring ? noStore : noCache)
}
