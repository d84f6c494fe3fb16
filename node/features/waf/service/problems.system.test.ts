/** What the node's status says when WAF engines cannot run. */
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { startServiceProxy } from '../../../services/testing/service-proxy.ts'
import { ruleSetArchive, wafTest } from './testing.ts'
import { FileService } from '../../../services/file-service.ts'
import { WafService } from './service.ts'

wafTest('a missing rule set and a crash loop are problems of the node while a listener uses the WAF', async (t) => {
  let crashes = false
  const proxy = await startServiceProxy(1, {
    log: (_level, _message, fields) => {
      if (crashes && fields?.['engine'] !== undefined) process.kill(Number(fields['engine']), 'SIGKILL')
    },
  })
  t.teardown(() => proxy.stop())
  const problems = (): string[] =>
    proxy.services
      .call('problems')
      .flat()
      .map(({ text }) => text)
  const configure = (listener: object) =>
    proxy.test.apply({ ...(proxy.test.document([9], { listener }) as object), wafEngine: { processes: 1 } })
  const useRules = async (rules: string): Promise<void> => {
    const bytes = await ruleSetArchive({ 'rules/a.conf': rules })
    const content = { read: async () => bytes, readSync: () => bytes }
    proxy.services.get(FileService).use([{ name: 'own', kind: 'waf-rules', sha256: rules, ...content }])
  }

  await configure({ waf: { ruleSet: 'own' } })
  await until('there is a problem', () => problems().length > 0)
  t.deepEqual(problems(), ['WAF own: there is no uploaded rule set named "own"'])

  await useRules('SecMarker first\n')
  await until(
    'the engine is ready',
    async () => (await proxy.services.get(WafService).status()).items[0]!.state === 'ready',
  )
  t.deepEqual(problems(), [])

  crashes = true
  await useRules('SecMarker second\n')
  for (const failure of [1, 2, 3])
    await until(
      `failure ${failure}`,
      () => Number(/failures_total\S* (\d+)/.exec(proxy.services.metrics().text())![1]) >= failure,
    )
  await until('the crash loop is reported', () => problems().length > 0)
  t.deepEqual(problems(), ['WAF own: engines crash repeatedly (the WAF engine ended: SIGKILL)'])

  await configure({})
  t.deepEqual(problems(), [])
})

wafTest('a blocking listener fails while the first rules load and while rules cannot load', async (t) => {
  const proxy = await startServiceProxy(1)
  t.teardown(() => proxy.stop())
  const waf = proxy.services.get(WafService)
  const causes = (): string[] => [...waf.failedListeners().values()].map(({ text }) => text)
  const configure = (settings: object) => proxy.test.apply(proxy.test.document([9], { listener: { waf: settings } }))
  const bytes = await ruleSetArchive({ 'rules/a.conf': 'SecMarker first\n' })
  const { promise: isReadable, resolve: allowRead } = Promise.withResolvers()
  const file = (name: string, read: () => Promise<Buffer>) => ({ name, kind: 'waf-rules', sha256: name, read })
  const files = [file('first', () => isReadable.then(() => bytes)), file('later', () => new Promise(() => {}))]
  proxy.services.get(FileService).use(files)

  await configure({ ruleSet: 'first' })
  t.deepEqual(causes(), ['WAF first: the rules are still loading'])
  allowRead()
  await until('the rules have loaded', () => causes().length === 0)
  t.is((await waf.status()).items[0]!.state, 'ready')

  await configure({ ruleSet: 'later' })
  t.deepEqual(causes(), [], 'all nodes load a new rule set at the same time')

  await configure({ ruleSet: 'absent' })
  await until('the listener fails', () => causes().length > 0)
  t.deepEqual(causes(), ['WAF absent: there is no uploaded rule set named "absent"'])
  await configure({ ruleSet: 'absent', mode: 'detect' })
  t.deepEqual(causes(), [])
})
