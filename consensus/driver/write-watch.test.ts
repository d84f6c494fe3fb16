import test from 'ava'
import { watchWrite } from './write-watch.ts'

/** The times of the stall reports in the first second of a write whose limit is 240 ms. */
function reportsMs(waitsForCpu: (nowMs: number) => boolean, writtenMs = Infinity) {
  const reports = []
  let nowMs = 0
  let timer
  const clock = {
    after: (ms, run) => (timer = { atMs: nowMs + ms, run }),
    cancel: (cancelled) => (cancelled.atMs = Infinity),
  }
  const end = watchWrite({ clock, diskWaitsForCpu: () => waitsForCpu(nowMs) }, 240, () => reports.push(nowMs))
  for (; nowMs <= 1000; nowMs++) {
    if (nowMs === writtenMs) end()
    if (nowMs >= timer.atMs) timer.run()
  }
  return reports
}

test('a blocked write is reported after each limit, until it ends', (t) => {
  const reports = reportsMs(() => false, 800)
  t.deepEqual(reports, [240, 480, 720])
})

test('a write that waits for a CPU and is blocked only briefly is no stall', (t) => {
  const reports = reportsMs((nowMs) => nowMs < 200 || nowMs > 320)
  t.deepEqual(reports, [])
})

test('a busy thread pool delays the first report of a stall, but no later one', (t) => {
  const reports = reportsMs((nowMs) => nowMs < 100 || nowMs > 300)
  t.deepEqual(reports, [300, 540, 780])
})
