/** How long a stream with a refused token waits. */
import test from 'ava'
import { RefusedStream } from './refused-stream.ts'

test('a refusal adds a tenth of its duration, at most a minute, and any other result ends it', (t) => {
  const stream = new RefusedStream()
  const pauses = [
    [401, 5000],
    [403, 65_000],
    [401, 86_400_000],
    [503, 86_460_000],
    [401, 86_470_000],
  ].map(([status, nowMs]) => stream.pauseAfter(status!, nowMs!))
  t.deepEqual(pauses, [0, 6000, 60_000, 0, 0])
})
