/** Retries by status, the route timeout, and mirroring to a shadow pool. */
import test from 'ava'
import { startExample, until } from './example.ts'

test('routing-resilience: a 503 is retried on another member, the route times out, and mirroring delays no client', async (t) => {
  let busy = 'web1'
  const example = await startExample(t, 'routing-resilience', {
    answer: (seen, response) => {
      // The shadow never responds, which must not affect clients. Requests for a report hang too.
      if (seen.member === 'shadow' || seen.target === '/reports') return true
      if (seen.target !== '/orders' || seen.member !== busy) return false
      response.statusCode = 503
      response.end('busy')
      return true
    },
  })
  for (busy of ['web1', 'web2']) {
    for (let i = 0; i < 4; i++) {
      const answer = await example.request({ path: '/orders', method: 'PUT', body: 'a body' })
      t.is(answer.status, 200)
      t.not(answer.seen?.member, busy)
      t.is(answer.seen?.body, 'a body')
    }
  }
  // Non-idempotent requests are not retried.
  const posted = []
  for (let i = 0; i < 4; i++)
    posted.push((await example.request({ path: '/orders', method: 'POST', body: 'a body' })).status)
  t.deepEqual(posted.toSorted(), [200, 200, 503, 503])

  // When one server always returns 503, the retry budget limits how many of its requests go to the other.
  busy = 'web1'
  const statuses: number[] = []
  while (!statuses.includes(503) && statuses.length < 400)
    statuses.push((await example.request({ path: '/orders' })).status)
  t.true(statuses.includes(503))
  t.true(
    statuses.filter((status) => status === 200).length >= 25,
    'before that, retries hid the failures: 30 are allowed in any case, and some are gone',
  )

  const late = await example.request({ path: '/reports' })
  t.is(late.status, 504)
  t.is(late.headers['x-haechi-error'], 'route-timeout')

  // Each worker mirrors every second request, so any split of seven between two workers gives three.
  for (let i = 0; i < 7; i++)
    t.is((await example.request({ path: `/search?n=${i}`, method: 'POST', body: `question ${i}` })).status, 200)
  const copies = () => example.seen.filter(({ member }) => member === 'shadow')
  await until('three copies have come', () => copies().length >= 3)
  t.is(copies().length, 3)
  for (const { target, body, method } of copies())
    t.is(`${method} ${target} ${body}`, `POST /search?n=${target.at(-1)!} question ${target.at(-1)!}`)
})
