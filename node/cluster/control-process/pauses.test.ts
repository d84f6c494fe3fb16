import test from 'ava'
import { encodeLifecycle, parseLifecycle, type Gap, type Lifecycle } from './lifecycle-report.ts'
import { GapDetector, PauseRecord, type Sample } from './pauses.ts'

/** n1 samples at 1000 ms and at `nowMs`. It hears n2 at `firstHeardMs` and at `nowMs`. */
function detected(nowMs: number, { activeMs = 0, queuedMs = 0, firstHeardMs = 1000 } = {}): readonly Gap[] {
  const peers = (lastHeardAgoMs: number) =>
    [{ peer: { id: 'n2' }, lastHeardAgoMs, paths: [{}] }] as unknown as Sample['peers']
  const detector = new GapDetector('n1')
  detector.sample({ nowMs: 1000, activeMs: 0, queuedMs: () => 0, peers: peers(1000 - firstHeardMs) })
  detector.sample({ nowMs, activeMs, queuedMs: () => queuedMs, peers: peers(0) })
  return detector.gaps
}

const gap = (node: string): Gap => ({ node, endMs: 9000, forMs: 1500 })

/** The verdict at 10 s, from the gaps that each member reports. */
function verdict(gaps: Record<string, Gap[]>, n1: Partial<Lifecycle> = {}): string[] {
  const reports = Object.entries(gaps).map(([id, list]): [string, Lifecycle] => {
    const report: Lifecycle = { phase: 'running', startedMs: 0, gaps: list, atMs: 10_000, ...(id === 'n1' && n1) }
    return [id, parseLifecycle(encodeLifecycle(report), report.atMs)!]
  })
  const record = new PauseRecord()
  record.update(new Map(reports), 10_000)
  return Object.entries(record.view(10_000)).map(([id, { kind, forMs, agoMs }]) => `${id} ${kind} ${forMs} ${agoMs}`)
}

test('a gap of an idle event loop is a pause, and is not blamed on the peers', (t) => {
  t.deepEqual(detected(2550), [{ node: 'n1', endMs: 2550, forMs: 1500 }])
})

test('a pause explains its own event-loop gap, but no longer or later one', (t) => {
  const detector = new GapDetector('n1')
  for (const nowMs of [1000, 2550]) detector.sample({ nowMs, activeMs: 0, queuedMs: () => 0, peers: [] })
  t.deepEqual(
    [detector.isPause(1510, 3000), detector.isPause(2000, 3000), detector.isPause(1510, 9000)],
    [true, false, false],
  )
})

test('a gap of a busy, blocked or starved event loop is no pause', (t) => {
  t.deepEqual(detected(2550, { activeMs: 1500 }), [])
  t.deepEqual(detected(2550, { queuedMs: 1500 }), [])
})

test('a peer that is heard again has been silent, unless it only lost a probe', (t) => {
  t.deepEqual(detected(1100, { firstHeardMs: 100 }), [{ node: 'n2', endMs: 1100, forMs: 900 }])
  t.deepEqual(detected(1100, { firstHeardMs: 900 }), [])
})

test('a member that knows of its pause is shown as paused, not as silent', (t) => {
  t.deepEqual(verdict({ n1: [gap('n1')], n2: [gap('n1')], w: [gap('n1')] }), ['n1 paused 1500 1000'])
})

test('a member with a silent port is shown as silent, and the peers that it did not hear are not', (t) => {
  t.deepEqual(verdict({ n1: [gap('n2'), gap('w')], n2: [gap('n1')], w: [gap('n1')] }), ['n1 silent 1500 1000'])
})

test('a member that has restarted, or has not reported since, is not shown as silent', (t) => {
  const gaps = { n1: [], n2: [gap('n1')], w: [gap('n1')] }
  t.deepEqual(verdict(gaps, { startedMs: 8900 }), [])
  t.deepEqual(verdict(gaps, { atMs: 7400 }), [])
})

test('a malformed lifecycle report is ignored', (t) => {
  for (const text of ['', 'null', '{"phase":"running","gaps":[]}', '{"phase":"running","uptimeMs":1,"gaps":[["a"]]}'])
    t.is(parseLifecycle(Buffer.from(text), 0), undefined)
})
