import test from 'ava'
import { droppedLogLines, LogSink, maxBufferedLength } from './log-sink.ts'

test('while a write hangs, lines wait up to the bound and the rest is counted', async (t) => {
  const disk = Promise.withResolvers<void>()
  const writes: number[] = []
  const sink = new LogSink({
    descriptor: undefined,
    async write(data) {
      writes.push(data.length)
      await disk.promise
      return data.length
    },
  })
  const before = droppedLogLines()
  for (let i = 0; i < 1 + maxBufferedLength / 1024 + 7; i++) sink.add(`${'x'.repeat(1023)}\n`)
  t.deepEqual(writes, [1024])
  t.is(droppedLogLines() - before, 7)
  disk.resolve()
  await sink.end()
  t.deepEqual(writes, [1024, maxBufferedLength])
})

test('a full pipe and short writes lose nothing and keep the order', async (t) => {
  // The sink's own timers keep no process alive.
  const alive = setInterval(() => undefined, 1000)
  t.teardown(() => clearInterval(alive))
  let [text, calls] = ['', 0]
  const sink = new LogSink({
    descriptor: undefined,
    async write(data) {
      if (calls++ % 2 === 0) throw Object.assign(new Error('full'), { code: 'EAGAIN' })
      text += data.toString('utf8', 0, 3)
      return Math.min(3, data.length)
    },
  })
  sink.add('first\n')
  sink.add('second\n')
  await sink.end()
  t.is(text, 'first\nsecond\n')
})
