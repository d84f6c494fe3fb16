import test from 'ava'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { filesWithOwnTables, watchSavedRulesets } from './saved-rulesets.ts'

test("Haechi's tables are found in a boot file and in its includes, and reported by file name", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'haechi-rulesets-'))
  t.teardown(() => rm(folder, { recursive: true }))
  const main = join(folder, 'main.conf')
  await writeFile(
    main,
    `include "${folder}/*.nft"\ninclude "${main}"\n# table inet haechi {\ntable inet haechi2 {\n}\n`,
  )
  t.deepEqual(await filesWithOwnTables([main, join(folder, 'missing'), folder]), [])
  await writeFile(join(folder, 'saved.nft'), 'table inet filter {\n}\ntable arp haechi-owned { # progname node\n}\n')
  t.deepEqual(await filesWithOwnTables([main]), [join(folder, 'saved.nft')])
  const warning = await new Promise<string>((resolve) => t.teardown(watchSavedRulesets(resolve, [main])))
  t.true(warning.startsWith(`${join(folder, 'saved.nft')} contains nftables tables of Haechi.`))
})

test('the tables of forwarding modes, bans, SNMP and relays are found too', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'haechi-rulesets-'))
  t.teardown(() => rm(folder, { recursive: true }))
  for (const table of [
    'haechi-nat',
    'haechi-direct',
    'haechi-transparent',
    'haechi-bans',
    'haechi-snmp-node1',
    'haechi_relay_1',
    'haechi_relay_1-owned',
    'haechi_drain',
    'haechi_bfd',
  ]) {
    const file = join(folder, table)
    await writeFile(file, `table inet ${table} {\n}\n`)
    t.deepEqual(await filesWithOwnTables([file]), [file])
  }
})
