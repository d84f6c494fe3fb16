/** Metrics of what this node could serve, and of the cluster's traffic and redundancy states. Pure. */
import type { HeartStatus } from '../../base/ipc/link.ts'
import { faultKinds } from '../../base/ipc/measurements.ts'
import type { FindingsView } from '../finding-schemas.ts'
import type { Page } from './metrics.ts'
import type { OverviewState } from '../schemas.ts'

export function comparisonMetrics(page: Page, self: string, { comparison, gateways = [] }: HeartStatus): void {
  const faults = comparison?.nodes.find(({ id }) => id === self)?.faults
  if (faults === undefined) return
  page.gauge(
    'haechi_node_fault',
    '1 when this node has a measured fault of this kind, else 0.',
    faultKinds.map((kind) => [{ kind }, Number(faults.some((fault) => fault.kind === kind))]),
  )
  // A gateway may also be tracked, and a series must not appear twice.
  const measured = gateways.filter(({ state }) => state !== 'unknown')
  const probes = [...new Map(measured.map((one) => [`${one.interface} ${one.address}`, one])).values()]
  const rows = page.rows(probes, (one) => ({ interface: one.interface, address: one.address }))
  rows.gauge('haechi_gateway_up', '1 when the gateway or tracked address responds to this node, else 0.', (one) =>
    Number(one.state === 'up'),
  )
  rows.gauge(
    'haechi_gateway_loss_ratio',
    'Share of the probes of the last 10 seconds that were lost, not counting outages.',
    (one) => one.lost / Math.max(1, one.sent),
  )
}

export function findingMetrics(page: Page, { findings = [], findingCounts }: Partial<FindingsView>): void {
  if (findingCounts === undefined) return
  page.gauge(
    'haechi_findings',
    'Number of findings of the cluster as this node sees it. One cause counts once.',
    Object.entries(findingCounts).map(([severity, count]) => [{ severity }, count]),
  )
  page.gauge(
    'haechi_finding',
    '1 for each of the 50 most severe findings.',
    findings.map(({ code, object, severity }) => [{ code, object, severity }, 1]),
  )
}

export function stateMetrics(page: Page, { traffic, redundancy }: OverviewState): void {
  page.gauge(
    'haechi_traffic_state',
    '1 for the traffic state of the cluster as this node sees it, else 0.',
    ['served', 'impaired', 'down', 'unknown', 'idle', 'passive'].map((state) => [
      { state },
      Number(state === traffic.state),
    ]),
  )
  page.gauge(
    'haechi_redundancy_state',
    '1 for the redundancy state of the cluster as this node sees it, else 0.',
    ['redundant', 'reduced', 'lost', 'none'].map((state) => [{ state }, Number(state === redundancy.state)]),
  )
}
