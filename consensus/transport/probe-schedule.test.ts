import test from 'ava'
import type { Clock } from '../contract/environment.ts'
import { ProbeSchedule } from './probe-schedule.ts'

/** The times of the probes of a schedule that is stopped at 550 ms. */
function probeTimes(sendsAt: (nowMs: number) => boolean): number[] {
  let nowMs = 0
  let timer: { atMs: number; run: () => void } | undefined
  const clock: Clock = {
    now: () => nowMs,
    after: (ms, run) => (timer = { atMs: nowMs + ms, run }),
    cancel: () => (timer = undefined),
    soon: (run) => run(),
  }
  const times: number[] = []
  const schedule = new ProbeSchedule(clock, () => times.push(nowMs))
  for (; nowMs < 1000; nowMs++) {
    if (nowMs === 550) schedule.stop()
    if (sendsAt(nowMs)) schedule.datagramSent()
    if (timer?.atMs === nowMs) timer.run()
  }
  return times
}

test('probes leave with heartbeats, ten per second', (t) => {
  t.deepEqual(
    probeTimes((nowMs) => nowMs % 40 === 5),
    [85, 165, 285, 365, 485],
  )
  t.deepEqual(
    probeTimes(() => true),
    [60, 160, 260, 360, 460],
  )
})

test('probes continue when heartbeats stop', (t) => {
  t.deepEqual(
    probeTimes((nowMs) => nowMs === 85),
    [85, 200, 300, 400, 500],
  )
})
