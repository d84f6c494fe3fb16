/** The access log formats, the request id in the log, at the member and in the response, and a new trace context. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { startExample, until } from './example.ts'

test('access-log: a line for each request, with its id and trace', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-example-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'access.log')
  const example = await startExample(t, 'access-log', { arguments: ['--access-log', path] })
  const answer = await example.request({
    path: '/a?b=1',
    headers: { 'X-Request-Id': 'mine', 'User-Agent': 'example "1"', 'X-Tenant': 'acme' },
  })
  const id = answer.headers['x-request-id']
  t.regex(String(id), /^[0-9a-f]{32}$/)
  t.is(answer.seen?.headers['x-request-id'], id)
  t.is(answer.seen?.headers['traceparent']?.toString().slice(3, 35), String(id))
  const lines = (): Record<string, unknown>[] => {
    try {
      return readFileSync(path, 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as Record<string, unknown>)
    } catch {
      return []
    }
  }
  await until('the line is there', () => lines().length === 1)
  t.like(lines()[0], {
    listener: 'front',
    client: '127.0.0.1',
    method: 'GET',
    target: '/a?b=1',
    status: 200,
    pool: 'web',
    member: 'web1',
    requestId: id,
    userAgent: 'example "1"',
    fields: { tenant: 'acme' },
  })

  await until('one of two is on standard output', async () => {
    await example.request({ listener: 'plain', path: '/plain' })
    return /^127\.0\.0\.1 - - \[\d\d\/[A-Z][a-z]{2}\/\d{4}:\d\d:\d\d:\d\d \+0000\] "GET \/plain HTTP\/1\.1" 200 \d+ "-" "-"$/m.test(
      example.log(),
    )
  })
  const behind = await example.request({
    listener: 'plain',
    headers: { 'X-Request-Id': 'mine', 'X-Forwarded-For': '192.0.2.7' },
  })
  t.like(behind.seen?.headers, { 'x-request-id': 'mine', 'x-forwarded-for': '192.0.2.7, 127.0.0.1' })
  const count = 60
  for (let i = 0; i < count; i++) await example.request({ listener: 'plain', path: '/sampled' })
  const sampled = (): number => (example.log().match(/"GET \/sampled /g) ?? []).length
  await until('some of them are there', () => sampled() > 0)
  t.true(sampled() < count)

  await example.change({ 'format: combined': 'format: common' })
  await until('the other format', async () => {
    await example.request({ listener: 'plain', path: '/common' })
    return /"GET \/common HTTP\/1\.1" 200 \d+$/m.test(example.log())
  })

  await example.request({ listener: 'migrated', path: '/old' })
  await until('HAProxy’s line', () => /\] migrated web\/web1 [\d/]+ 200 \d+ - - ---- .*"GET \/old /.test(example.log()))

  const refusal = await example.request({ headers: { expect: 'other' } })
  t.deepEqual(JSON.parse(refusal.text), { status: 417, requestId: refusal.headers['x-request-id'] })
  const reference = String(refusal.headers['x-haechi-reference'])
  await until('a refusal is logged with its reference id', () =>
    lines().some((line) => line['reference'] === reference),
  )
})
