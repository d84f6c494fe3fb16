import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { every } from './ticker.ts'

/** Replaces the clock. `tick` fires the shared timer `lateMs` late, and returns the tasks that ran. */
function setUp(t: ExecutionContext): {
  add(name: string, periodMs: number): () => void
  tick(lateMs?: number): string
} {
  let nowMs = 0
  const ran: string[] = []
  mock.timers.enable({ apis: ['setInterval'] })
  mock.method(performance, 'now', () => nowMs)
  t.teardown(() => mock.reset())
  return {
    add: (name, periodMs) => {
      const stop = every(periodMs, () => void ran.push(name))
      t.teardown(stop)
      return stop
    },
    tick: (lateMs = 0) => {
      nowMs += 250 + lateMs
      mock.timers.tick(250)
      return ran.splice(0).join('')
    },
  }
}

test.serial('tasks of one period run together in their order, whenever they were added', (t) => {
  const { add, tick } = setUp(t)
  add('a', 500)
  add('b', 250)
  t.is(tick(), 'b')
  add('c', 500)
  t.deepEqual([tick(), tick(), tick()], ['abc', 'b', 'abc'])
})

test.serial('late ticks do not stretch a longer period', (t) => {
  const { add, tick } = setUp(t)
  add('a', 1000)
  t.deepEqual([tick(250), tick(250), tick(250), tick(250)], ['', 'a', '', 'a'])
})

test.serial('after a pause a task runs once, and then waits for its whole period', (t) => {
  const { add, tick } = setUp(t)
  add('a', 1000)
  t.deepEqual([tick(5300), tick(), tick(), tick(), tick()], ['a', '', '', '', 'a'])
})

test.serial('stopping a task, even twice, stops no other', (t) => {
  const { add, tick } = setUp(t)
  const stopFirst = add('a', 250)
  const stopSecond = add('b', 250)
  stopFirst()
  t.is(tick(), 'b')
  stopSecond()
  add('c', 250)
  stopSecond()
  t.is(tick(), 'c')
})
