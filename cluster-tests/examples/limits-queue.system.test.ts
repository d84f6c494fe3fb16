/** The queue in front of a full pool: its order, its length, its time. */
import type { ServerResponse } from 'node:http'
import test from 'ava'
import { startExample, until, type ExampleAnswer } from './example.ts'

test.serial(
  'limits-queue: requests are served by priority, and refused when the queue is full or times out',
  async (t) => {
    const held: ServerResponse[] = []
    const example = await startExample(t, 'limits-queue', {
      // The queue's length is per worker.
      workers: 1,
      answer: (_seen, response) => {
        held.push(response)
        return true
      },
    })
    const first = example.request({ path: '/first' })
    await until('the first is there', () => held.length === 1)
    // Five requests compete for four queue slots. Once one is refused, the others must be queued.
    const paths = ['/report', '/other', '/checkout', '/report/urgent', '/another']
    const answers: ExampleAnswer[] = []
    const all = paths.map(async (path) =>
      answers.push(await example.request({ path, headers: path === '/report/urgent' ? { 'X-Priority': 'high' } : {} })),
    )
    await until('one is refused', () => answers.length === 1)
    t.is(answers[0]!.status, 503)
    t.is(answers[0]!.headers['x-haechi-error'], 'queue-full')
    for (let count = 1; count <= 5; count++) {
      await until(`${count} have come through`, () => held.length === count)
      held.at(-1)!.end('done')
    }
    t.is((await first).status, 200)
    await Promise.all(all)
    t.deepEqual(
      answers.slice(1).map(({ status }) => status),
      [200, 200, 200, 200],
    )
    const order = example.seen
      .slice(1)
      .map(({ target }) => (target === '/checkout' || target === '/report/urgent' ? 0 : target === '/report' ? 2 : 1))
    t.deepEqual(order, order.toSorted(), 'by class')

    const busy = example.request({ path: '/first' })
    await until('it is busy', () => held.length === 6)
    const late = await example.request({ path: '/other' })
    t.is(late.status, 503)
    t.is(late.headers['x-haechi-error'], 'queue-timeout')
    held.at(-1)!.end('done')
    t.is((await busy).status, 200)
  },
)

test.serial('limits-queue: priorities hold across workers', async (t) => {
  let first: ServerResponse | undefined
  const example = await startExample(t, 'limits-queue', {
    changes: { 'maxLength: 4': 'maxLength: 30', 'timeout: 3s': 'timeout: 60s' },
    arguments: ['--metrics', '127.17.0.2:9100'],
    answer: ({ target }, response) => target === '/first' && (first = response) !== undefined,
  })
  const responses = [example.request({ path: '/first' })]
  await until('the member is busy', () => first !== undefined)
  const paths = ['/report', '/other', '/checkout'].flatMap((path) => Array.from({ length: 10 }, () => path))
  responses.push(...paths.map((path) => example.request({ path })))
  await until('all are queued', async () =>
    (await (await fetch('http://127.17.0.2:9100/metrics')).text()).includes('haechi_pool_waiting{pool="slow"} 30'),
  )
  first!.end()
  await Promise.all(responses)
  t.deepEqual(
    example.seen.slice(1).map(({ target }) => target),
    paths.toReversed(),
  )
})
