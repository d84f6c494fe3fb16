/**
 * Weighted pools: the share of the canary, a split by source, and the switch from blue to green, which cuts nobody off.
 */
import { Agent, type ServerResponse } from 'node:http'
import test from 'ava'
import { startExample, until } from './example.ts'

test('routing-canary: traffic is split by weight, optionally by client address', async (t) => {
  let held: ServerResponse | undefined
  const { request, change } = await startExample(t, 'routing-canary', {
    answer: ({ target }, response) => target === '/shop/hold' && (held = response) !== undefined,
  })
  const agent = new Agent({ keepAlive: true, maxSockets: 1 })
  t.teardown(() => agent.destroy())
  let canary = 0
  for (let i = 0; i < 40; i++) if ((await request({ agent })).seen?.member === 'canary') canary++
  t.is(canary, 2, 'one connection gets the exact share')
  for (let i = 0; i < 160; i++) if ((await request()).seen?.member === 'canary') canary++
  t.true(Math.abs(canary - 10) <= 1, `${canary} of 200: each of the two workers rounds its share`)
  for (let i = 0; i < 10; i++) t.is((await request({ path: '/shop/cart' })).seen?.member, 'blue')
  const members = new Map<string, Set<string | undefined>>()
  for (let i = 0; i < 60; i++) {
    const from = `127.12.1.${100 + (i % 20)}`
    const seen = members.get(from) ?? new Set()
    members.set(from, seen.add((await request({ path: '/app', from })).seen?.member))
  }
  for (const [from, seen] of members) t.is(seen.size, 1, from)
  t.is(new Set([...members.values()].flatMap((seen) => [...seen])).size, 2)

  const order = request({ path: '/shop/hold' })
  await until('an order is under way', () => held !== undefined)
  await change({ 'shop-blue, weight: 100': 'shop-blue, weight: 0', 'shop-green, weight: 0': 'shop-green, weight: 100' })
  for (let i = 0; i < 10; i++) t.is((await request({ path: '/shop/cart' })).seen?.member, 'green')
  held!.end('thank you')
  t.is((await order).text, 'thank you')
})
