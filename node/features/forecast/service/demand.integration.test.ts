/**
 * From the nodes' counters of shed requests, through the history files, to the recommendation. The load is generated.
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { TestNode } from '../../../api/testing/node.ts'
import { validateDocument } from '../../../config/validate.ts'
import { samplesOf } from '../../../observe/history/series.ts'
import { History } from '../../../observe/history/history.ts'
import { buildOverview, Rates } from '../../../observe/overview/overview.ts'
import type { NodeReport } from '../../../observe/report.ts'
import { stepMs, stepsPerDay } from './series.ts'
import { ForecastService } from './service.ts'
import { writeHistoryFile } from '../testing/history-file.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const validated = validateDocument({
  haechi: 1,
  pools: [
    {
      name: 'web',
      members: [{ name: 'a', address: '192.0.2.10', port: 80 }],
      concurrencyLimit: {},
      forecast: { requestsPerSecondPerMember: 100, headroomPercent: 0 },
    },
  ],
})
if (!validated.ok) throw new Error(JSON.stringify(validated.problems))
const { document } = validated
const startEpochMs = 2_000_000 * stepMs
const idle = new TestNode(tmpdir()).report()

/** A node that serves 50 requests per second and sheds 150. */
function reportAt(id: string, second: number): NodeReport {
  const counters = { active: 1, requestsTotal: 50 * second, connectFailuresTotal: 0, errorsTotal: 0 }
  const shedTotal = { high: 10 * second, normal: 40 * second, low: 100 * second }
  return {
    ...idle,
    id,
    atEpochMs: startEpochMs + 1000 * second,
    vips: [],
    members: [{ pool: 'web', member: 'a', ...counters, health: 'up', healthSinceEpochMs: 0, lastProbe: '' }],
    concurrencyLimits: [{ pool: 'web', limiting: true, limit: 4, inFlight: 4, baselineMs: 1, shedTotal }],
  }
}

test('shed requests count as demand, and the pool’s own history keeps only the served ones', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-demand-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const open = async (): Promise<History> => {
    const history = new History({ directory, log: () => undefined, reserveBytes: 0 })
    await history.open(startEpochMs)
    return history
  }
  // Days from before the pool had a limit, in the format of the first release.
  writeHistoryFile(directory, 'web', new Float64Array(4 * stepsPerDay).fill(100), startEpochMs - 1)

  const recording = await open()
  const rates = new Rates()
  for (const second of [1, 2, 3]) {
    const reports = new Map(['n1', 'n2'].map((id) => [id, reportAt(id, second)]))
    const atEpochMs = startEpochMs + 1000 * second
    rates.add(atEpochMs, reports)
    const input = { self: 'n1', clusterId: 'c', revision: 1, heart: undefined, history: false }
    const overview = buildOverview({ ...input, atEpochMs, document, reports, rates })
    // A rate needs two reports.
    if (second > 1) recording.add(atEpochMs, samplesOf(overview, idle, 0, 0, false))
  }
  await recording.close()
  t.true(readdirSync(directory).includes('demand-web.ring'))

  const history = await open()
  const nowEpochMs = startEpochMs + stepMs
  const cluster = { history, state: () => ({ active: revisionOf(document) }) }
  const forecasts = new ForecastService({ nodeId: 'n1', log: () => undefined, cluster }, () => nowEpochMs)
  const view = await forecasts.view('web')
  t.deepEqual(view?.forecast?.recorded.slice(-2), [100, 400])
  t.is(view?.recommendation.members, 4)
  const { values } = await history.read('pool/web', stepMs, nowEpochMs, nowEpochMs)
  t.deepEqual(
    values['requestsPerSecond']!.filter((value) => value !== null),
    [100, 100],
  )
})
