/**
 * `npm run bench -- report`: the disk use of all kept months of the large site, and the time of a month's report.
 * Each of 5,000 sites has traffic on both nodes every day, as with an active-active VIP.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { inSlices } from '../../node/base/slices/slices.ts'
import { csvOf } from '../../node/features/reports/csv.ts'
import { encodeSheet, maxDiskBytes } from '../../node/features/reports/service/sheet-files.ts'
import type { Sheet } from '../../node/features/reports/service/sheet.ts'
import { startNode } from '../../node/features/reports/testing/nodes.ts'
import { dayMs, dayOf, monthOf, recentMonths } from '../../node/features/reports/values.ts'

const random = (limit: number): number => Math.floor(Math.random() * limit)
const hosts = Array.from({ length: 5000 }, () => `${random(2 ** 48).toString(36)}.example.com`)

/** From a hundred to a million requests a day. */
function countsOf(site: number): number[] {
  const requests = Math.floor(10 ** (2 + (4 * site) / hosts.length) * (0.5 + Math.random()))
  const scaled = (most: number): number => random(requests * most)
  return [requests, scaled(0.05), scaled(0.002), scaled(2000), scaled(80_000), requests - scaled(0.01), scaled(90_000)]
}

const directory = mkdtempSync(join(tmpdir(), 'haechi-report-'))
try {
  mkdirSync(join(directory, 'reports'))
  const months = recentMonths(Date.now())
  let [diskBytes, sheets, encodeMs] = [0, 0, 0]
  for (let startMs = Date.parse(months.at(-1)!); startMs < Date.parse(monthOf(Date.now(), 1)); startMs += dayMs) {
    for (const source of ['a', 'b']) {
      const counts: Sheet['counts'] = [...hosts, ''].map((host, site) => [host, countsOf(site)])
      const spans = [{ fromEpochMs: startMs, untilEpochMs: startMs + dayMs }]
      const beforeMs = performance.now()
      const bytes = encodeSheet({ spans, counts, failovers: [], incidents: [], isTruncated: false })
      encodeMs += performance.now() - beforeMs
      writeFileSync(join(directory, 'reports', `${dayOf(startMs)}.${source.repeat(16)}.1`), bytes)
      diskBytes += Math.ceil(bytes.length / 4096) * 4096
      sheets++
    }
  }
  console.log(
    `${months.length} months: ${Math.round(diskBytes / 2 ** 20)} of ${maxDiskBytes / 2 ** 20} MiB on each node`,
  )
  console.log(`a sheet: ${Math.round(diskBytes / sheets / 1024)} KiB, encoded in ${(encodeMs / sheets).toFixed(1)} ms`)

  const service = startNode(new Map(), 'node1', directory)
  const delays = monitorEventLoopDelay({ resolution: 1 })
  delays.enable()
  const times: number[] = []
  for (const month of months.slice(1)) {
    const beforeMs = performance.now()
    const report = await service.monthReport(month, null)
    await inSlices(csvOf(report))
    times.push(Math.round(performance.now() - beforeMs))
    if (report.sites.length !== hosts.length || report.noDataMs > 0) throw new Error(`${month} is incomplete`)
  }
  times.sort((a, b) => a - b)
  console.log(`a month as CSV: median ${times[times.length >> 1]} ms, slowest ${times.at(-1)} ms`)
  console.log(`all ${times.length} past months: ${times.reduce((sum, ms) => sum + ms)} ms`)
  console.log(`longest pause of the event loop: ${Math.round(delays.max / 1e6)} ms`)
} finally {
  rmSync(directory, { recursive: true, force: true })
}
