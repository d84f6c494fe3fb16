/** The metric and the meaning of each figure of a site. */
import type { Figure } from '../../observe/traffic/route-totals.ts'

export const figureTexts: Readonly<Record<Figure, readonly [metric: string, description: string]>> = {
  requests: ['haechi_site_requests_total', 'Finished requests.'],
  clientErrors: ['haechi_site_client_errors_total', 'Responses with a 4xx status, including refusals.'],
  serverErrors: ['haechi_site_server_errors_total', 'Requests that failed on the server side.'],
  bytesIn: ['haechi_site_received_bytes_total', 'Bytes received from clients.'],
  bytesOut: ['haechi_site_sent_bytes_total', 'Bytes sent to clients.'],
  cacheHits: ['haechi_site_cache_hits_total', 'Responses from the cache, including stale and revalidated ones.'],
  cacheMisses: ['haechi_site_cache_misses_total', 'Cache lookups that found no usable response.'],
  cacheSavedBytes: ['haechi_site_cache_saved_bytes_total', 'Bytes sent to clients from the cache.'],
  compressionSavedBytes: ['haechi_site_compression_saved_bytes_total', 'Bytes that compression took off responses.'],
  wafBlocks: ['haechi_site_waf_blocks_total', 'Requests that the WAF blocked.'],
  rateLimited: ['haechi_site_rate_limited_total', 'Requests that a rate limit refused with 429.'],
  timedResponses: ['haechi_site_timed_responses_total', 'Responses whose time to first byte was measured.'],
  firstByteUs: ['haechi_site_first_byte_seconds_total', 'The sum of the times to first byte of the timed responses.'],
  redirectedOrRefused: [
    'haechi_site_redirected_or_refused_total',
    'Requests that Haechi itself redirected or refused, including maintenance pages.',
  ],
}
