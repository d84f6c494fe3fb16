import test from 'ava'
import { UnsentLimit } from './unsent-limit.ts'

function start(minRoundTripMs = 100) {
  const limits = []
  const limit = new UnsentLimit({ delivery: { minRoundTripMs }, limitUnsent: (bytes) => limits.push(bytes) })
  let nowMs = 0
  limit.beginBody(nowMs)
  const send = (bytesPerSecond, seconds) => {
    for (const endMs = nowMs + 1000 * seconds; nowMs < endMs; nowMs += (16_384 * 1000) / bytesPerSecond)
      limit.count(16_384, nowMs - (nowMs % 100))
    return limits.at(-1)
  }
  return { limits, send }
}

test('the limit follows the rate up and down, and a fast connection has none', (t) => {
  const { send } = start()
  t.deepEqual(
    [1e5, 3e6, 1e8, 1e5].map((rate) => send(rate, 4)),
    [16_384, 131_072, Infinity, 16_384],
  )
})

test('only a near client begins with a high limit, which falls if it is slow', (t) => {
  const { send } = start(0.1)
  t.deepEqual([send(1e5, 0.1), send(1e5, 4), start().send(1e5, 0.1)], [1_048_576, 16_384, 16_384])
})

test('a steady rate needs no further system calls', (t) => {
  for (let rate = 1000; rate < 1e8; rate *= 1.7) {
    const { limits, send } = start()
    send(rate, 4)
    limits.length = 0
    send(rate, 4)
    t.deepEqual(limits, [], `${rate} bytes per second`)
  }
})
