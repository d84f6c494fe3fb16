/** The screen in real engines: its status, its metrics, its setting, a disagreement, batches and scaling. */
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { FileService } from '../../../services/file-service.ts'
import { startServiceProxy } from '../../../services/testing/service-proxy.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { WafService } from './service.ts'
import { ruleSetArchive, wafTest } from './testing.ts'

const rules = `SecRule ARGS:a "@endsWith forbidden" "id:1,phase:2,deny"
SecRule ARGS:b "@streq x" "id:2,phase:2,deny,t:md5"
`

async function startSite(t: ExecutionContext) {
  const member = createServer((_request, response) => response.end())
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const pids: number[] = []
  const proxy = await startServiceProxy(2, {
    log: (_level, _text, fields) => void (fields?.['engine'] && pids.push(Number(fields['engine']))),
  })
  t.teardown(() => proxy.stop())
  const bytes = await ruleSetArchive({ 'rules/a.conf': rules })
  const content = { read: async () => bytes, readSync: () => bytes }
  proxy.services.get(FileService).use([{ name: 'own', kind: 'waf-rules', sha256: '1', ...content }])
  const service = proxy.services.get(WafService)
  const status = async () => (await service.status()).items[0]!
  const listener = { waf: { ruleSet: 'own', inspectionTimeout: '60s' } }
  const document = proxy.test.document([(member.address() as AddressInfo).port], { listener }) as object
  return {
    pids,
    service,
    status,
    async configure(wafEngine: { processes: number; screen?: boolean }) {
      await proxy.test.apply({ ...document, wafEngine })
      await until('the engines are ready', async () => {
        const { state, engines } = await status()
        return state === 'ready' && engines >= Math.ceil(wafEngine.processes / 2)
      })
      // The workers confirm a table after they have learned of the engines.
      await proxy.test.apply({ ...document, wafEngine })
    },
    async get(query: string) {
      const response = await proxy.test.once(`GET /?${query} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n`)
      return Number(response.slice(9, 12))
    },
    async screenAfter(requests: number) {
      await until(`${requests} requests are counted`, async () => {
        const { screened, referred } = (await status()).screen!
        return screened + referred === requests
      })
      return (await status()).screen!
    },
    metrics: () => proxy.services.metrics().text(),
    problems: () => service.problems().map(({ text }) => text),
  }
}

wafTest(
  'the status counts screened requests and names the rules that refer others; a setting turns it off',
  async (t) => {
    const site = await startSite(t)
    await site.configure({ processes: 1 })
    for (let i = 0; i < 20; i++) t.is(await site.get(`a=${i}`), 200)
    t.deepEqual([await site.get('b=1'), await site.get('b=2'), await site.get('a=forbidden')], [200, 200, 403])
    t.like(await site.screenAfter(23), {
      state: 'on',
      screened: 20,
      rules: [
        { rule: 2, requests: 2, unsupported: 't:md5' },
        { rule: 1, requests: 1, unsupported: '' },
      ],
    })
    await site.configure({ processes: 1, screen: false })
    t.deepEqual([await site.get('a=1'), await site.get('a=forbidden')], [200, 403])
    t.like(await site.screenAfter(2), { state: 'off', screened: 0 })
    t.regex(site.metrics(), /screen_requests_total\{rule_set="own",result="screened"\} 20\n.*"referred"\} 5\n/)
  },
)

wafTest('concurrent clean, referred and refused requests each get their own verdict', async (t) => {
  const site = await startSite(t)
  await site.configure({ processes: 1 })
  const queries = Array.from({ length: 200 }, (_, i) => ['a=1', 'a=forbidden', 'b=1', 'a=2', 'a=forbidden'][i % 5]!)
  t.deepEqual(
    await Promise.all(queries.map((query) => site.get(query))),
    queries.map((query) => (query === 'a=forbidden' ? 403 : 200)),
  )
})

wafTest('the second engine starts when a request waits, and ends after five minutes without load', async (t) => {
  const site = await startSite(t)
  await site.configure({ processes: 2 })
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim().split(' ')
  t.is(children.filter((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('engine/main')).length, 1)
  process.kill(site.pids[0]!, 'SIGSTOP')
  const waiting = site.get('a=forbidden')
  await until('a second engine is ready', async () => (await site.status()).engines === 2)
  process.kill(site.pids[0]!, 'SIGCONT')
  t.is(await waiting, 403)
  await site.screenAfter(1)
  for (let second = 0; second < 300; second++) site.service.everySecond()
  t.is((await site.status()).engines, 1)
  await until('it has ended', () => !existsSync(`/proc/${site.pids[1]}`))
  t.is(await site.get('a=1'), 200)
  t.regex(site.metrics(), /engine_failures_total\{rule_set="own"\} 0\n/)
})

wafTest('a disagreement blocks the sample, turns the screen off in all engines and degrades the node', async (t) => {
  const { execPath } = process
  const directory = mkdtempSync(join(tmpdir(), 'haechi-waf-'))
  t.teardown(() => {
    process.execPath = execPath
    rmSync(directory, { recursive: true })
  })
  // Engines start with a fault in the function behind the screen's @endsWith.
  const fault = `const { endsWith } = String.prototype
String.prototype.endsWith = function (end, at) { return end !== 'forbidden' && endsWith.call(this, end, at) }`
  writeFileSync(join(directory, 'fault.cjs'), fault)
  writeFileSync(join(directory, 'node'), `#!/bin/sh\nexec '${execPath}' -r '${directory}/fault.cjs' "$@"\n`, {
    mode: 0o755,
  })
  const site = await startSite(t)
  process.execPath = join(directory, 'node')
  await site.configure({ processes: 3 })
  t.is(await site.get('a=forbidden'), 403)
  t.is((await site.screenAfter(1)).state, 'failed')
  t.regex(site.problems().join(), /^WAF own: the screen passed a request that matches rule 1,/)
  t.regex(site.metrics(), /screen_disagreements_total\{rule_set="own"\} 1\n/)
  for (let i = 0; i < 40; i++) await site.get('a=1')
  // The other engine can read a request in the same turn as the signal.
  t.true((await site.screenAfter(41)).screened <= 2)

  await site.configure({ processes: 1 })
  await site.get('a=1')
  t.like(await site.screenAfter(1), { state: 'failed', screened: 0 })
  await site.configure({ processes: 1, screen: false })
  t.deepEqual(site.problems(), [])
})
