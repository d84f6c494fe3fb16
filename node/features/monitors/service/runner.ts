/** Chooses the node that runs a monitor. Nodes with the same status reports choose the same one. Pure. */
import type { NodeReport } from '../../../observe/report.ts'

export const holds = ({ vips }: NodeReport, vip: string | undefined): boolean =>
  vips.some(({ name, state }) => name === vip && state === 'held')

/** Prefers a node whose network for the VIP works, then one that does not hold it, then the one with the fewest VIPs. */
export function runnerOf(reports: readonly NodeReport[], vip: string | undefined): string | undefined {
  const rank = (report: NodeReport): number =>
    report.vips.some(({ name, state }) => name === vip && state === 'failed') ? 2 : Number(holds(report, vip))
  const held = ({ vips }: NodeReport): number => vips.filter(({ state }) => state === 'held').length
  return reports.toSorted((a, b) => rank(a) - rank(b) || held(a) - held(b) || (a.id < b.id ? -1 : 1))[0]?.id
}

/** A wildcard listener is tested through loopback, so the holder of its VIP runs the monitor. */
export function wildcardRunnerOf(reports: readonly NodeReport[], vip: string | undefined): string | undefined {
  const holders = reports.filter((report) => holds(report, vip))
  return runnerOf(holders.length > 0 ? holders : reports, undefined)
}
