/** docs/examples/combined-checks.yaml. `../interop/radius-check.system.test.ts` tests its RADIUS check. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import test from 'ava'
import { untilHealth } from '../interop/checks.ts'
import { startExample, until } from './example.ts'

test('checks, an agent and a tracked pool decide the health of members, and routes follow it', async (t) => {
  const failing = new Set<string>()
  let reply = 'up'
  const agent = createServer((socket) => socket.on('error', () => undefined).end(`${reply}\n`))
  t.teardown(() => void agent.close())
  await once(agent.listen(13333, '127.0.167.11'), 'listening')
  const example = await startExample(t, 'combined-checks', {
    changes: { 'interval: 1s': 'interval: 100ms' },
    answer: ({ member, target }, response) => {
      if (failing.has(member + target)) response.statusCode = 500
      return false
    },
  })
  const siteHealth = async () => (await example.request({ path: '/site-health' })).status
  const uploader = async () => (await example.request({ listener: 'uploads' })).seen?.member
  const shareOfWeb1 = async (): Promise<number> => {
    const responses = await Promise.all(Array.from({ length: 10 }, () => example.request()))
    return responses.filter(({ seen }) => seen?.member === 'web1').length
  }
  await untilHealth(example, { 'uploads/up1': 'up', 'uploads/up2': 'up' })
  t.is(await siteHealth(), 200)
  reply = '25%'
  await until('the weight applies', async () => (await shareOfWeb1()) === 2)

  failing.add('web1/app').add('web2/database').add('web2/search')
  await untilHealth(example, { 'web/web1': 'up', 'web/web2': 'down', 'uploads/up2': 'down' })
  t.deepEqual([await siteHealth(), await uploader(), await uploader()], [503, 'up1', 'up1'])
  reply = 'DRAIN # not up to date'
  await until('the agent drains its member', () => example.log().includes('member uploads/up1 is draining'))
  t.is(await uploader(), 'sorry')

  await example.change({ 'minimumChecks: 2': 'minimumChecks: 1' })
  await untilHealth(example, { 'uploads/up2': 'up' })
  t.is(await shareOfWeb1(), 0)
  await example.change({ '    agentCheck': '    # agentCheck' })
  t.deepEqual([await shareOfWeb1(), await siteHealth()], [5, 200])
  t.notRegex(example.log(), /web#/)
})

test('a route refuses traffic while its condition waits for the first checks', async (t) => {
  const example = await startExample(t, 'combined-checks', {
    members: ['sorry', 'uploads'],
    changes: { '127.0.167.': '127.0.168.', 'interval: 1s': 'interval: 1h', 'status: 503': 'status: 418' },
  })
  t.is((await example.request({ path: '/site-health' })).status, 503)
  await t.throwsAsync(example.request({ listener: 'uploads' }))
})
