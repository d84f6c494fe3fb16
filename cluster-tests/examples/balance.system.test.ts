/**
 * Round robin by weight, least connections, two choices, least response time: what each does with a server that is
 * slow.
 */
import type { ServerResponse } from 'node:http'
import test from 'ava'
import { startExample, until, type Seen } from './example.ts'

test('balance: round robin follows weights, and other methods avoid busy or slow servers', async (t) => {
  const held: { seen: Seen; response: ServerResponse }[] = []
  const release = (): void => {
    for (const { seen, response } of held.splice(0)) response.end(JSON.stringify(seen))
  }
  const example = await startExample(t, 'balance', {
    answer: (seen, response) => {
      if (seen.target === '/hold') held.push({ seen, response })
      // Slow enough to be told from the others on a busy machine.
      else if (seen.target === '/slow' && seen.member === 'app3')
        setTimeout(() => response.end(JSON.stringify(seen)), 100)
      else return false
      return true
    },
  })
  t.teardown(release)
  const all = example.document.pools.flatMap((pool) =>
    pool.members.map((member) => `member ${pool.name}/${member.name} is up`),
  )
  await until('all are up', () => all.every((text) => example.log().includes(text)))
  const counts = async (listener: string, path: string, requests: number): Promise<Record<string, number>> => {
    const result: Record<string, number> = { app1: 0, app2: 0, app3: 0 }
    for (let i = 0; i < requests; i++) result[(await example.request({ listener, path })).seen!.member]!++
    return result
  }

  t.deepEqual(await counts('in-turn', '/', 40), { app1: 20, app2: 10, app3: 10 })

  for (const listener of ['least-busy', 'two-choices']) {
    // Requests that are held open are spread. They start one by one: two workers that pick at once see the same counts.
    const waiting: Promise<unknown>[] = []
    while (waiting.length < 8) {
      waiting.push(example.request({ listener, path: '/hold' }))
      await until(`${waiting.length} are held`, () => held.length === waiting.length)
    }
    const open = ['app1', 'app2', 'app3'].map((member) => held.filter(({ seen }) => seen.member === member).length)
    if (listener === 'least-busy') t.deepEqual(open, [4, 2, 2], 'by weight')
    else {
      // The busier of two random picks never wins, so the busiest server stays close to the second busiest.
      const [most = 0, next = 0] = open.toSorted((a, b) => b - a)
      t.true(most <= next + 1, `${listener}: ${open.join()}`)
    }
    release()
    await Promise.all(waiting)
  }

  const fastest = await counts('fastest', '/slow', 60)
  t.true(fastest['app3']! <= 6, JSON.stringify(fastest))
  // The split between the two fast servers is random, because each request goes to whichever was faster recently.
})
