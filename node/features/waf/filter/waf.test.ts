/** The parts of the WAF filter that need no engine. */
import test from 'ava'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { BodyBudget } from '../../../traffic/proxy/filters/core/body-budget.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { GrpcBodyCheck } from './grpc-call.ts'

test('bug: detect mode forwards a request before its body has ended', (t) => {
  const proxy = FakeProxy.with(1, { waf: { mode: 'detect' } })
  proxy.client().receives('POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 8\r\n\r\nping')
  proxy.last.connects()
  t.regex(proxy.last.sent, /\r\n\r\nping$/)
})

test('bug: detect mode reports an oversized form although no engine has inspected it', async (t) => {
  const proxy = FakeProxy.with(1, { waf: { mode: 'detect', maxInspectedBytes: 1024 } })
  const posted: string[] = []
  proxy.runtime.channels.post = (name, message) => name === 'waf' && posted.push(JSON.stringify(message))
  const head = 'POST /mail/ HTTP/1.1\r\nHost: a\r\nContent-Type: application/x-www-form-urlencoded\r\n'
  proxy.client().receives(`${head}Content-Length: 2000\r\n\r\n${'a'.repeat(2000)}`)
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n')
  await until('the worker has reported', () => posted.some((text) => text.includes('"report"')))
  t.regex(posted.join(), /"body":"oversized"/)
  t.regex(posted.join(), /"reason":"body-too-large"/)
})

test('bug: unfinished bodies have a total limit', (t) => {
  const budget = new BodyBudget(() => 10)
  const evicted: number[] = []
  const holders = [0, 1, 2].map((index) => ({ client: `${index}`, evict: () => void evicted.push(index) }))
  for (const index of [0, 1, 0, 2]) budget.hold(holders[index]!, 4)
  t.deepEqual(evicted, [1])
})

test('bug: the stalled bodies of many clients do not displace two active bodies of one', (t) => {
  const budget = new BodyBudget(() => 400)
  const evicted: string[] = []
  const bodyOf = (client: string) => ({ client, evict: () => void evicted.push(client) })
  for (const client of ['a', 'b', 'c', 'd']) budget.hold(bodyOf(client), 100, 0)
  for (const client of ['active', 'active']) budget.hold(bodyOf(client), 80, 5000)
  t.deepEqual(evicted, ['a', 'b'])
})

test('bug: a client with many active bodies does not evict the silent body of another', (t) => {
  const budget = new BodyBudget(() => 12)
  const evicted: number[] = []
  for (const [index, client] of ['other', 'large', 'large', 'large', 'third'].entries())
    budget.hold({ client, evict: () => void evicted.push(index) }, 4)
  t.deepEqual(evicted, [1, 2])
})

test('bug: JSON with a gRPC content type is inspected', (t) => {
  const passes = (text: string): boolean => {
    const check = new GrpcBodyCheck('other', { data: () => true, trailers: () => undefined }, () => true)
    return check.data(Buffer.from(text, 'latin1'), 0, text.length, true)
  }
  t.true(passes('\0\0\0\0\x02{}'))
  for (const text of ['{}', '\0{\0}', '\0\0\0{\0\0\0}']) t.false(passes(text))
})
