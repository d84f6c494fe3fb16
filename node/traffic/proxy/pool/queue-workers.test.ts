/** The priorities of one pool's queue on two workers. */
import test from 'ava'
import { Priority } from '../route/filter-plan.ts'
import { allocate, Shared } from '../shared/memory.ts'
import { PoolQueue, Queues } from './queue.ts'

/** Worker 0 has a `low` request, and worker 1 a `high` one. */
function twoWorkers() {
  const buffers = allocate(2)
  const served: string[] = []
  const start = (worker: number, priority: 'low' | 'high') => {
    const shared = new Shared(buffers, worker)
    const queues = new Queues(shared)
    const pool = new PoolQueue({ maxLength: 4, timeoutMs: 1000, priorityHeader: '' }, 3, shared)
    const waiter = {
      takeSlot: () => served.push(priority) > 0,
      onQueueFailure: () => undefined,
      onDisplaced: () => undefined,
      refusal: () => '' as const,
    }
    return { shared, queues, pool, ticket: queues.join(pool, waiter, 'client', Priority[priority], 0)! }
  }
  return { served, low: start(0, 'low'), high: start(1, 'high') }
}

test('a free slot goes to the higher priority on another worker', (t) => {
  const { served, low, high } = twoWorkers()
  for (const { queues } of [low, high, low]) queues.serve()
  t.deepEqual(served, ['high', 'low'])
})

test('a request that has left the queue holds up no other worker', (t) => {
  const { served, low, high } = twoWorkers()
  high.queues.leave(high.pool, high.ticket)
  low.queues.serve()
  t.deepEqual(served, ['low'])
})

test('the requests of a dead worker hold up no other worker', (t) => {
  const { served, low } = twoWorkers()
  low.shared.giveBack(1)
  low.queues.serve()
  t.deepEqual(served, ['low'])
})
