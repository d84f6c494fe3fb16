/** A draining member keeps its requests until the drain timeout. A disabled member gets no traffic and no checks. */
import type { ServerResponse } from 'node:http'
import test from 'ava'
import { allUp, startExample, until } from './example.ts'

test('health-drain: a draining member gets no new requests, is cut off at the timeout, and can be enabled again', async (t) => {
  const held = new Map<string, ServerResponse>()
  const example = await startExample(t, 'health-drain', {
    changes: { 'drainTimeout: 5m': 'drainTimeout: 3s' },
    answer: (seen, response) => {
      if (!seen.target.startsWith('/hold')) return false
      held.set(`${seen.member} ${seen.target}`, response)
      return true
    },
  })
  const members = async (): Promise<string> => {
    const answered = new Set<string>()
    for (let i = 0; i < 6; i++) answered.add((await example.request()).seen?.member ?? '')
    return [...answered].toSorted().join()
  }
  await allUp(example)
  await until('web1 and web2 serve', async () => (await members()) === 'web1,web2')
  t.false(example.log().includes('member web/web3 is up'), 'what is disabled is not checked')

  // One on each server, and two on web2 in the end.
  const waiting = ['/hold/1', '/hold/2', '/hold/3', '/hold/4'].map((path) => example.request({ path }))
  await until('four are under way', () => held.size === 4)
  const [early, late] = [...held.keys()].filter((key) => key.startsWith('web2')).map((key) => Number(key.at(-1)) - 1)
  await example.change({ 'state: enabled': 'state: drain' })
  t.is(await members(), 'web1')
  held.get(`web2 /hold/${early! + 1}`)!.end('done')
  t.is((await waiting[early!]!).text, 'done')
  const ended = await waiting[late!]!
  t.is(ended.status, 503)
  t.is(ended.headers['x-haechi-error'], 'member-drained')
  for (const [key, response] of held) if (key.startsWith('web1')) response.end('done')
  for (const [i, answer] of waiting.entries()) if (i !== late) t.is((await answer).text, 'done')

  await example.change({ 'state: drain': 'state: enabled', 'state: disabled': 'state: enabled' })
  await until('all three serve', async () => (await members()) === 'web1,web2,web3')
})
