/** When a silent node counts as dead. */
import test from 'ava'
import { SilentNodes, type Presence } from './silent-nodes.ts'

/** The time at which a node that is awaited from 0 on counts as dead. This node does not run during `pause`. */
function deadAtMs(presence: (nowMs: number) => Presence, pause = [0, 0]): number {
  let nowMs = 0
  const silent = new SilentNodes(() => presence(nowMs))
  silent.toleranceMs = 3000
  for (; ; nowMs += 100) {
    if (nowMs > pause[0]! && nowMs < pause[1]!) continue
    silent.tick(nowMs)
    if (silent.isDead('a', 0, nowMs)) return nowMs
  }
}
const poweredOff = (nowMs: number): Presence => ({ silentMs: nowMs + 300, hasStopped: false })

test('a silent node is dead after the tolerance, and one whose port is closed at once', (t) => {
  t.is(deadAtMs(poweredOff), 3000)
  t.is(
    deadAtMs(() => ({ silentMs: 300, hasStopped: true })),
    0,
  )
})

test('a node whose heartbeats are back gets time to connect again, but not without limit', (t) => {
  t.is(
    deadAtMs((nowMs) => (nowMs < 2500 ? poweredOff(nowMs) : { silentMs: 20, hasStopped: false })),
    6000,
  )
})

test('a pause of this node does not count against another', (t) => {
  t.is(deadAtMs(poweredOff, [1000, 3500]), 6500)
})
