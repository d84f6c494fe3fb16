/** The export thread behind a real proxy: TLS, a collector that hangs, the last flush, and invalid settings. */
import test, { type ExecutionContext } from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { TestAuthority } from '../../../traffic/proxy/testing/certificates.ts'
import { Backend, until } from '../../../traffic/proxy/testing/proxy.ts'
import { startServiceProxy } from '../../../services/testing/service-proxy.ts'
import { startCollector } from '../testing/collector.ts'

async function start(t: ExecutionContext) {
  const member = await Backend.answering('ok')
  const log: string[] = []
  const {
    test: proxy,
    services,
    stop,
  } = await startServiceProxy(1, { log: (_, text, fields) => log.push(`${text} ${JSON.stringify(fields)}`) })
  t.teardown(() => Promise.all([stop(), member.close()]))
  const document = proxy.document([member.port], { listener: { trace: {} } }) as object
  const apply = (tracing?: object): Promise<unknown> => proxy.apply({ ...document, ...(tracing && { tracing }) })
  const metric = (name: string): string | undefined =>
    services.metrics().text().split(`\nhaechi_trace_spans_${name} `)[1]?.split('\n')[0]
  return { proxy, services, stop, member, log, apply, metric }
}

test.serial('the collector is verified and gets a client certificate; a stop flushes the queue', async (t) => {
  const authority = await TestAuthority.create('own')
  const pair = await authority.issue('pair', ['127.0.0.1'])
  const tls = { cert: pair.chain, key: pair.key, ca: authority.pem, requestCert: true }
  const { endpoint, exports } = await startCollector(t, { tls })
  const { proxy, services, stop, log, apply, metric } = await start(t)
  await apply()
  await proxy.once()
  t.is(metric('exported_total'), undefined)

  const authorities = [{ name: 'own', certificates: authority.pem, revocations: '' }]
  services.call('useCertificates', { keyPairs: [pair], authorities, ticketKeys: undefined })
  await apply({ endpoint, certificate: 'pair' })
  await proxy.once()
  await until('the failure is logged', () => log.some((line) => /trace export fails.*certificate/.test(line)))
  t.is(exports.length, 0)

  await apply({ endpoint, certificate: 'pair', authority: 'own' })
  await until('the waiting batch is sent', () => Number(metric('exported_total')) > 0)
  await proxy.once('GET /last;jsessionid=hunter2 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
  await stop()
  t.true(exports.at(-1)!.body.includes('/last;jsessionid=***'))
  t.false(exports.at(-1)!.body.includes('hunter2'))
})

test.serial('with a collector that hangs, spans are dropped and counted while every request is served', async (t) => {
  const { endpoint } = await startCollector(t, { respond: () => undefined })
  const { proxy, member, apply, metric } = await start(t)
  await apply({ endpoint, maxNewTracesPerSecond: 100_000 })
  // The path is in a record twice, so these are more than a ring and a batch hold.
  const count = 1200
  const client = proxy.client()
  t.teardown(() => client.close())
  client.send(`GET /${'a'.repeat(2000)} HTTP/1.1\r\nHost: a\r\n\r\n`.repeat(count))
  await until('all are served', () => client.text.split('HTTP/1.1 200 OK').length === count + 1)
  t.true(Number(metric('dropped_total{reason="queue-full"}')) > 0)

  const traceparent = `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01`
  await apply()
  await proxy.once(`GET / HTTP/1.1\r\nHost: a\r\ntraceparent: ${traceparent}\r\nConnection: close\r\n\r\n`)
  t.true(member.received.join().includes(traceparent), 'without `tracing`, the context passes unchanged again')
})

test('invalid settings name their field, and never quote a secret', (t) => {
  const problems = (tracing: object): string[] => {
    const result = validateDocument({ haechi: 1, tracing: { endpoint: 'http://collector', ...tracing } })
    return result.ok ? [] : result.problems.map(({ field, message }) => `${field}: ${message}`)
  }
  t.deepEqual(problems({}), [])
  t.regex(problems({ endpoint: 'collector:4318' }).join(), /^\/tracing\/endpoint: expected a URL/)
  t.regex(problems({ endpoint: 'http://collector:99999' }).join(), /^\/tracing\/endpoint: .*port/)
  t.regex(problems({ authority: 'own' }).join(), /^\/tracing\/authority: /)
  const named = (...names: string[]): string =>
    problems({ headers: names.map((name) => ({ name, secret: 'x' })) }).join()
  t.regex(named('Content-Type'), /^\/tracing\/headers\/0\/name: /)
  t.regex(named('Key', 'key'), /^\/tracing\/headers\/1\/name: .*taken/)
  const [invalid = ''] = problems({ headers: [{ name: 'Key', secret: 'hush\n' }] })
  t.regex(invalid, /^\/tracing\/headers\/0\/secret: /)
  t.notRegex(invalid, /hush/)
})

test('credentials in the endpoint or in a malformed header are not quoted', (t) => {
  for (const tracing of [
    { endpoint: 'https://user:hush@collector' },
    { endpoint: 'https://collector/v1/traces?key=hush' },
    { endpoint: 'https://collector', headers: 'Authorization=Bearer hush' },
    { endpoint: 'https://collector', headers: ['Authorization: Bearer hush'] },
  ]) {
    const result = JSON.stringify(validateDocument({ haechi: 1, tracing }))
    t.regex(result, /"field":"\/tracing\/(endpoint|headers)/)
    t.notRegex(result, /hush/)
  }
})
