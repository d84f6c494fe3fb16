/** English texts of the monthly report. */
export const en = {
  pageSummary: 'Availability, traffic, failovers and incidents by month.',
  title: 'Monthly report',
  note: 'Availability is the share of requests without a server error. Requests that reached no node are not counted.',
  period: '{{scope}}, from {{from}} until {{until}}. Times are in UTC.',
  allListeners: 'All HTTP listeners',
  month: 'Month',
  allSites: 'All sites',
  print: 'Print',
  csv: 'Export CSV',
  missing: 'Node {{node}} did not respond. Its figures may be incomplete.',
  truncated: 'A day had more sites or events than are kept. The totals are complete.',
  days: 'Days',
  day: 'Day',
  total: 'Total',
  sites: 'Sites',
  sitesNote: 'A route with several hosts counts in full for each of them.',
  site: 'Site',
  noSites: 'No requests were recorded for a site.',
  availability: 'Availability',
  requests: 'Requests',
  serverErrors: 'Server errors',
  clientErrors: '4xx',
  latency: 'Mean latency',
  received: 'Received',
  sent: 'Sent',
  noData: 'No data',
  gaps: 'Time without data',
  noGaps: 'The whole period was recorded.',
  failovers: 'Failovers',
  failoversNote: 'Moves of VIPs, planned or not, in the whole cluster.',
  noFailovers: 'No failovers were recorded.',
  incidents: 'Incidents',
  incidentsNote: 'Critical alarms of the whole cluster.',
  noIncidents: 'No incidents were recorded.',
  start: 'Start',
  duration: 'Duration',
  nodes: 'Nodes',
  vips: 'VIPs',
  alarm: 'Alarm',
}

declare global {
  interface FeatureWords {
    reports: typeof en
  }
}
