/** The steps of the finding `waf-rules-outdated`, on a cluster. With HAECHI_CRS, they use the archive of a build. */
import { writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { addRuleSet } from '../../appliance-image/build/rule-set.ts'
import type { WafStatusView } from '../../node/features/waf/api-schemas.ts'
import { ruleSetArchive, wafTest } from '../../node/features/waf/service/testing.ts'
import { bundledRuleSet } from '../../node/features/waf/values.ts'
import { untilWith } from '../../testing/until.ts'
import { scratchDirectory } from '../interop/programs.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const until = untilWith({ everyMs: 500, timeoutMs: 120_000 })
const address = '127.28.143.100'
const port = 18_080
const standIn = 'SecComponentSignature "OWASP_CRS/4.0.0"\nSecRule ARGS "@contains <script" "id:1,phase:2,deny"\n'

async function stageArchive(tree: string): Promise<string> {
  const folder = process.env['HAECHI_CRS']
  if (folder) return addRuleSet(tree, folder).then(() => tree + bundledRuleSet)
  writeFileSync(`${tree}/crs.tar.gz`, await ruleSetArchive({ 'rules/a.conf': standIn }))
  return `${tree}/crs.tar.gz`
}

const statusOf = (path: string): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    const options = { host: address, port, path, headers: { host: 'shop.test' }, agent: false }
    get(options, (response) => resolve(response.resume().statusCode)).on('error', reject)
  })

wafTest('Core Rule Set 3 gives one finding, an upload alone changes no site, and the steps clear it', async (t) => {
  t.timeout(600_000)
  const cluster = new LoopbackCluster('127.28.143.1', ['node1'], { workers: 2 })
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const directory = scratchDirectory(t)
  const haechi = async (...args: string[]): Promise<void> => {
    const { code, output } = await cluster.haechi('node1', ...args)
    t.is(code, 0, output)
  }
  const apply = async (shop: object, blog: object): Promise<void> => {
    const routes = [{ name: 'all', hosts: ['shop.test', 'blog.test'], respond: { status: 200 } }]
    const sites = Object.entries({ shop, blog }).map(([name, waf]) => ({
      name,
      hosts: [`${name}.test`],
      waf: { inspectionTimeout: '60s', ...waf },
    }))
    const listeners = [{ name: 'web', protocol: 'http', address, port, routes }]
    const { body } = await cluster.api<{ revision: number }>('node1', 'GET', '/config')
    const headers = { 'if-match': `"${body.revision}"` }
    const response = await cluster.api('node1', 'PUT', '/config', { listeners, sites }, headers)
    t.is(response.status, 200, JSON.stringify(response.body))
  }
  const runs = (majors: string): Promise<unknown> =>
    until(`the versions ${majors} are ready`, async () => {
      const response = await cluster.api<WafStatusView>('node1', 'GET', '/waf').catch(() => undefined)
      const versions = response?.body.ruleSets?.map(({ state, version }) => state === 'ready' && version[10])
      return versions?.sort().join() === majors
    })
  const hasFindings = (severities: string): Promise<unknown> =>
    until(`the findings are "${severities}"`, async () => {
      type View = { findings: { code: string; severity: string }[] }
      const { findings } = (await cluster.api<View>('node1', 'GET', '/findings')).body
      const own = findings.filter(({ code }) => code === 'waf-rules-outdated')
      return own.map(({ severity }) => severity).join() === severities
    })

  await apply({}, {})
  await runs('3')
  await hasFindings('info')

  await haechi('files', 'put', 'crs4', await stageArchive(directory))
  await cluster.stop('node1')
  await cluster.start('node1')
  await runs('3')
  await hasFindings('info')

  const trial = { ruleSet: 'crs4', mode: 'detect' }
  await apply(trial, {})
  await runs('3,4')
  await hasFindings('info')
  await apply(trial, trial)
  await runs('4')
  await hasFindings('')
  t.is(await statusOf('/'), 200)
  await haechi('waf', 'review', 'shop.test', '--block')
  await runs('4')
  t.deepEqual([await statusOf('/'), await statusOf('/?q=%3Cscript%3E')], [200, 403])
})
