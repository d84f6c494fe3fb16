/** Staging of a bundled Core Rule Set. */
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { readUpload, ruleFileNames } from '../../node/features/waf/service/rules/source.ts'
import { bundledRuleSet } from '../../node/features/waf/values.ts'
import { addRuleSet, ruleSetMaterials } from './rule-set.ts'

const first = 'rules/REQUEST-901-INITIALIZATION.conf'

function release(t: ExecutionContext, version: string): { folder: string; tree: string } {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-test-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  for (const name of ['rules', 'plugins', 'tree']) mkdirSync(join(folder, name))
  for (const name of ['LICENSE', 'crs-setup.conf.example', 'linked.conf']) writeFileSync(join(folder, name), '#\n')
  writeFileSync(join(folder, first), `SecComponentSignature "OWASP_CRS/${version}"\n`)
  symlinkSync('../linked.conf', join(folder, 'plugins/a-before.conf'))
  return { folder, tree: join(folder, 'tree') }
}

test('a release becomes one reproducible archive with its linked plugins, and replaces no installed rules', async (t) => {
  const { folder, tree } = release(t, '4.25.1')
  await addRuleSet(tree, folder)
  t.deepEqual(globSync('**/*.*', { cwd: tree }), [bundledRuleSet.slice(1)])
  const archive = readFileSync(join(tree, bundledRuleSet))
  t.deepEqual(ruleFileNames(await readUpload(archive)), ['plugins/a-before.conf', first])
  utimesSync(join(folder, first), 1000, 1000)
  await addRuleSet(tree, folder)
  t.deepEqual(readFileSync(join(tree, bundledRuleSet)), archive)
  t.like(await ruleSetMaterials(folder), [{ name: 'coreruleset', version: '4.25.1' }])
})

test('without a folder nothing is bundled, and a wrong folder fails the build', async (t) => {
  const { folder, tree } = release(t, '3.3.7')
  await addRuleSet(tree, '')
  t.deepEqual(await ruleSetMaterials(''), [])
  await t.throwsAsync(addRuleSet(tree, folder), { message: /HAECHI_IMAGE_CRS: .* is not version 4/ })
  await t.throwsAsync(addRuleSet(tree, join(folder, 'rules')), { message: /has no LICENSE/ })
  t.deepEqual(globSync('**/*', { cwd: tree }).length, 0)
})
