/** A month of downloads from CAs on their default schedules, and what happens when one stops. */
import test from 'ava'
import { stageOf, type Stage } from '../../../observe/dependencies/warning.ts'
import { deadlineOf, leadsAfter, nextDownloadInMs, type Leads, type Period } from './revocation-schedule.ts'

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000]
const monthMs = 28 * dayMs

interface Ca {
  readonly everyMs: number
  readonly overlapMs: number
  readonly announces?: boolean
  /** From the list's date until it is on the server. */
  readonly delayMs: number
}

const cas: Record<string, Ca> = {
  'AD CS': { everyMs: 7 * dayMs, overlapMs: 12 * hourMs, announces: true, delayMs: 10 * minuteMs },
  EJBCA: { everyMs: dayMs - 10 * minuteMs, overlapMs: 10 * minuteMs, delayMs: 5 * minuteMs },
  FreeIPA: { everyMs: 4 * hourMs, overlapMs: 0, delayMs: 45_000 },
  'a weekly job': { everyMs: 7 * dayMs, overlapMs: dayMs, delayMs: 1000 },
}

/** @returns the downloads, and how long after the end of the list in use each stage was first seen */
function run({ everyMs, overlapMs, announces, delayMs }: Ca, stopsAtMs: number, untilMs: number) {
  const publishedAt = (nowMs: number): Period => {
    const start = Math.floor((Math.min(nowMs, stopsAtMs) - delayMs) / everyMs) * everyMs
    const next = start + everyMs
    return {
      thisUpdateEpochMs: start,
      nextUpdateEpochMs: next + overlapMs,
      nextPublishEpochMs: announces ? next : undefined,
    }
  }
  const seen: Partial<Record<Stage, number>> = {}
  let [list, leads, dueMs, downloads] = [publishedAt(hourMs), [] as Leads, 0, 0]
  for (let nowMs = hourMs; nowMs < untilMs; nowMs += 10_000) {
    seen[stageOf(deadlineOf(list, leads), nowMs)] ??= nowMs - list.nextUpdateEpochMs!
    if (nowMs < dueMs) continue
    const next = publishedAt(nowMs)
    if (next.thisUpdateEpochMs > list.thisUpdateEpochMs) [leads, list] = [leadsAfter(leads, list, next), next]
    dueMs = nowMs + Math.min(hourMs, nextDownloadInMs(list, leads, nowMs))
    downloads++
  }
  return { seen, downloads }
}

for (const [name, ca] of Object.entries(cas)) {
  test(`a month of punctual lists from ${name} raises nothing and needs few downloads`, (t) => {
    const { seen, downloads } = run(ca, Infinity, monthMs)
    t.deepEqual(Object.keys(seen), ['ok'])
    t.log(`${(downloads / 28).toFixed(1)} downloads a day`)
    t.true(downloads / 28 <= 48)
  })

  test(`when ${name} stops, the alarm is critical before the grace period of 15 minutes ends`, (t) => {
    const { seen } = run(ca, monthMs, monthMs + 9 * dayMs)
    t.true(seen.last! <= 4 * minuteMs)
    t.is(seen.expired, 15 * minuteMs)
  })
}

test('a schedule that is only a habit warns early, and is critical only after the list has expired', (t) => {
  const { seen } = run(cas['a weekly job']!, monthMs, monthMs + 9 * dayMs)
  t.true(seen.warning! < -12 * hourMs)
  t.true(seen.last! > 0)
})

test('a list that a revocation has caused is not taken for a habit', (t) => {
  const list = { thisUpdateEpochMs: 0, nextUpdateEpochMs: dayMs, nextPublishEpochMs: undefined }
  for (const leads of [[9 * hourMs], [9 * hourMs, 5 * hourMs]]) t.is(stageOf(deadlineOf(list, leads), dayMs), 'ok')
})
