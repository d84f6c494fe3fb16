/** The Prometheus metrics of global load balancing. */
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { DnsCounters, DnsListenerStatus } from './server/types.ts'
import type { NamedTarget } from './settings.ts'
import type { SiteView, TargetView } from './site-views.ts'

export function dnsMetrics(page: Page, listeners: readonly DnsListenerStatus[]): void {
  const counter = (name: string, help: string, label: string, fields: Record<string, keyof DnsCounters>): void =>
    page.counter(
      name,
      help,
      listeners.flatMap(({ name: listener, counters }) =>
        Object.entries(fields).map(([value, field]) => [{ listener, [label]: value }, counters[field]] as const),
      ),
    )
  counter('haechi_dns_queries_total', 'DNS messages received from allowed clients.', 'transport', {
    udp: 'udpQueries',
    tcp: 'tcpQueries',
  })
  counter('haechi_dns_responses_total', 'DNS responses, before rate limiting.', 'rcode', {
    NOERROR: 'noError',
    NXDOMAIN: 'nxDomain',
    REFUSED: 'refused',
    FORMERR: 'formErr',
    NOTIMP: 'notImp',
    BADVERS: 'badVers',
    SERVFAIL: 'servFail',
  })
  counter('haechi_dns_truncated_total', 'DNS responses sent with the TC flag.', 'reason', {
    size: 'truncated',
    'rate-limit': 'rateSlipped',
  })
  counter('haechi_dns_dropped_total', 'DNS messages and connections that got no response.', 'reason', {
    malformed: 'ignored',
    denied: 'denied',
    'rate-limit': 'rateDropped',
    'send-error': 'sendErrors',
    'connection-limit': 'connectionsRejected',
  })
}

export function siteMetrics(page: Page, sites: readonly SiteView[]): void {
  const gauge = (name: string, help: string, value: (site: SiteView) => number | boolean): void =>
    page.rows(sites, (site) => ({ site: site.name })).gauge(name, help, (site) => Number(value(site)))
  gauge('haechi_gslb_site_reachable', '1 for this site, and for a site that reports.', (site) => site.isReachable)
  gauge('haechi_gslb_site_drained', '1 if the site is drained.', (site) => site.drainedBy.length > 0)
  gauge('haechi_gslb_site_overloaded', '1 if the site has reached its connection limit.', (site) => site.isOverloaded)
  gauge('haechi_gslb_site_connections', 'Client connections that the site reported.', (site) => site.connections ?? 0)
}

export function targetMetrics(
  page: Page,
  targets: readonly (NamedTarget & TargetView & { readonly responses: number })[],
): void {
  page.gauge(
    'haechi_gslb_target_up',
    '1 unless the target is down, even if its site is drained or overloaded.',
    targets.map(({ name, address, status }) => [{ name, address }, Number(status !== 'down')]),
  )
  page.counter(
    'haechi_gslb_target_responses_total',
    'DNS responses that contained the target.',
    targets.map(({ name, address, responses }) => [{ name, address }, responses]),
  )
}
