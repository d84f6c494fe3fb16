/** A cluster that uses every kind of record is lost, and its last scheduled backup is restored onto new machines. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { gzipSync } from 'node:zlib'
import anyTest from 'ava'
import { partCoverage, tableCoverage } from '../../../node/operations/backup/coverage.ts'
import { sealBackup } from '../../../node/operations/backup/envelope.ts'
import { emptyParts, writeSnapshot } from '../../../node/state/encoding/snapshot.ts'
import { demand } from '../../../testing/demands.ts'
import { findProgram } from '../../../testing/find-program.ts'
import { untilWith } from '../../../testing/until.ts'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'
import { consulProgram } from '../../interop/consul.ts'
import { scratchDirectory } from '../../interop/programs.ts'
import { currentCheckout } from '../../release/checkout.ts'
import { until } from '../../release/machine.ts'
import { launchBrowser, newPage, password, screenshot, signIn, whyNoBrowser } from '../browser.ts'
import { installCluster, untilVoters } from './appliance.ts'
import { documentedDifferences, isBelow, readingRoutes, readRoutes } from './routes.ts'
import { asUser, bannedClient, listedClient, passphrase, registerServer, Site } from './site.ts'

demand('whole-core')
const missing = whyNoBrowser() || whyNoPrograms('pebble', 'knotd') || (findProgram(consulProgram) ? '' : 'needs consul')
const test = skipIf(anyTest, missing)
const eventually = untilWith({ timeoutMs: 90_000, everyMs: 2000 })

/** A backup with only the cookie secret, the key and an accepted way of a cluster before the lost one. */
async function earlierBackup() {
  const document = { haechi: 1, pools: [{ name: 'sticky', members: [], persistence: { type: 'cookie' } }] }
  const content = {
    document,
    certificates: [],
    users: [],
    secondFactors: [],
    provider: null,
    cookieSecrets: [btoa('s'.repeat(32))],
    records: {
      'former-keys': [{ key: 'earlier', value: JSON.stringify({ key: btoa('k'.repeat(32)), stored: [] }) }],
      exposure: [{ key: 'earlier', value: '{}' }],
    },
  }
  const header = { madeBy: '0.1.0', level: 7, clusterId: 'earlier', revision: 1, atEpochMs: 1 }
  return (await sealBackup(gzipSync(JSON.stringify(content)), passphrase, header)).toString('base64')
}

/** A part is unused if emptying it leaves the snapshot as it is. */
function unusedKinds(parts) {
  const bytesOf = (some) => Buffer.concat([...writeSnapshot(some)])
  const [whole, empty] = [bytesOf(parts), emptyParts()]
  const isUnused = (name) =>
    name === 'history'
      ? parts.history.newest === 0
      : isDeepStrictEqual(parts[name], empty[name]) && whole.equals(bytesOf({ ...parts, [name]: empty[name] }))
  return [
    ...Object.keys(partCoverage).filter(isUnused),
    ...Object.keys(tableCoverage).filter((table) => parts.records[table].entries.size === 0),
  ]
}

/** Monitors store their totals once a minute, so this repeats the backup until it has them. */
function scheduledBackup(site, source, target) {
  return untilWith({ timeoutMs: 240_000, everyMs: 10_000 })('a backup with the totals of monitors', async () => {
    site.uploads.length = 0
    await source.call('POST', '/backups/nightly/run', {})
    const file = await until('the upload', async () => site.uploads[0])
    const { additions } = await target.call('POST', '/restore?dryRun=true', {
      backup: file.toString('base64'),
      passphrase,
    })
    return additions.some(({ textCoded }) => textCoded.code === 'restore.monitorDays') && file
  })
}

async function isServed({ host, port }, localAddress) {
  try {
    const [response] = await once(
      get({ host, port, localAddress, agent: false, signal: AbortSignal.timeout(3000) }),
      'response',
    )
    return response.resume().statusCode === 200
  } catch {
    return false
  }
}

/** Previews the restore in Korean, and gives the witness its settings, although it has one interface less. */
async function useConsole(t, node, file) {
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const korean = await newPage(browser, { language: 'ko', scheme: 'dark' })
  await signIn(korean, `http://${node.apiAddress}/backup`, 'deputy')
  await korean.getByTestId('restore').locator('input[type=file]').setInputFiles(file)
  await korean.getByTestId('restore-passphrase').fill(passphrase)
  await korean.getByTestId('restore-look').click()
  await korean.getByText('API 토큰: admin/vms').waitFor()
  await screenshot(korean, 'restore-left-out-ko')
  await korean.close()

  const page = await newPage(browser)
  await signIn(page, `http://${node.apiAddress}/system?machine=w`, 'deputy')
  await page.getByRole('button', { name: 'Preview changes' }).click()
  await page.getByText('This machine has no card3').waitFor()
  await page.getByLabel('Interface for the saved card3').selectOption('none')
  await page.getByRole('cell', { name: 'bond1.20.addresses' }).waitFor()
  await screenshot(page, 'restore-system-en', { fullPage: true })
  await page.getByRole('button', { name: 'Restore settings' }).click()
  await page.getByRole('button', { name: 'Keep', exact: true }).click()
  await page.getByText('The settings of w are saved.').waitFor()
  await browser.close()
}

test('a restored cluster gives the same responses, also after a failover and a restart', async (t) => {
  t.timeout(1_200_000)
  const site = new Site()
  const lost = await installCluster(t, '52:54:00', [3, 3, 3])
  await site.fill(t, lost, await earlierBackup())
  const fresh = await installCluster(t, '00:50:56', [3, 4, 2])
  const [first, second, witness] = fresh

  const all = await readingRoutes(lost[0])
  const { prefixes } = documentedDifferences()
  t.deepEqual(
    prefixes.filter((prefix) => !all.some((route) => isBelow(route, prefix))),
    [],
    'listed routes that do not exist',
  )
  const routes = all.filter((route) => !prefixes.some((prefix) => isBelow(route, prefix)))
  const objects = {
    'access-lists': 'office',
    'certificate-requests': 'pending-db',
    certificates: 'acme-first',
    config: site.scheduleId,
    listeners: 'web',
    maps: 'paths',
    'site-policies': 'shop',
    pools: 'db',
    servers: '127.0.0.1',
    sites: 'shop.test',
    system: 'n2',
    vips: 'main',
  }
  const expected = await readRoutes(lost[0], routes, objects)
  const settings = await Promise.all(lost.map((machine) => machine.atMenu('GET', '/settings')))
  t.log(`${routes.length} of ${all.length} reading routes are compared`)
  const assertSame = async (node, when) => {
    let found
    const isSame = async () => isDeepStrictEqual((found = await readRoutes(node, routes, objects)), expected)
    await eventually(when, isSame).catch(() => undefined)
    t.deepEqual(found, expected, when)
    await until('the site to be served', () => isServed(site, '127.0.0.78'))
    t.false(await isServed(site, bannedClient), `the ban ${when}`)
    t.false(await isServed(site, listedClient), `the downloaded list ${when}`)
  }
  t.deepEqual(
    Object.values(expected).flatMap((response) => response?.failedRequest ?? []),
    [],
  )

  await lost[1].kill()
  await untilVoters(lost[0], 2)
  const [file, secret] = ['last.backup', 'passphrase'].map((name) => join(scratchDirectory(t), name))
  writeFileSync(file, await scheduledBackup(site, lost[0], first))
  writeFileSync(secret, passphrase)
  await Promise.all(lost.map((machine) => machine.kill()))
  t.deepEqual(unusedKinds(await lost[0].readParts()), [], 'kinds of data that the test does not use')

  const output = await second.cli(currentCheckout, 'restore', file, '--passphrase-file', secret, '--yes')
  for (const text of [
    'CHG-1',
    'Manual bans: 1',
    'Downloaded lists: 1',
    'tokens: admin/vms',
    'pools vms',
    'alarms member-down',
    'unconfirmed revisions',
    'settings of n1, n2, w are saved',
  ])
    t.true(output.includes(text), `${text} in:\n${output}`)
  await t.throwsAsync(asUser(second, 'POST', '/session', { name: 'admin', password }), {
    message: /second-factor-required/,
  })
  await asUser(second, 'POST', '/session', {
    name: 'admin',
    password,
    code: site.totp.generate({ timestamp: Date.now() + 30_000 }),
  })

  const own = await second.atMenu('GET', '/settings')
  t.regex(
    await first.cli(currentCheckout, 'system', 'restore', 'n2', '--cards', 'card3=card4', '--yes'),
    /bond1.cards: - → 2, 4[^]*revert in/,
  )
  await first.call('POST', '/system/n2/revert')
  t.deepEqual(await second.atMenu('GET', '/settings'), own)
  for (const [at, machine] of [first, second].entries()) {
    await first.call('POST', `/system/${machine.id}/restore`, {})
    await first.call('POST', `/system/${machine.id}/confirm`)
    t.deepEqual(await machine.atMenu('GET', '/settings'), settings[at])
  }
  await t.throwsAsync(first.call('POST', '/system/n2/restore', { from: 'n1' }), { message: /10.0.0.10 belongs to n1/ })
  await registerServer(first)
  await assertSame(first, 'after the restore')
  await site.edge.assertUsable(t, first)

  const { leader } = await first.call('GET', '/status')
  const [failed, survivor] = leader === 'n1' ? [first, second] : [second, first]
  await failed.kill()
  await untilVoters(survivor, 2)
  await site.edge.assertUsable(t, survivor)
  t.false(await isServed(site, bannedClient))
  await failed.start(currentCheckout)
  await untilVoters(first, 3)
  await assertSame(first, 'after a failover')

  await Promise.all(fresh.map((machine) => machine.kill()))
  await Promise.all(fresh.map((machine) => machine.start(currentCheckout)))
  for (const node of [first, second]) await untilVoters(node, 3)
  await assertSame(first, 'after a restart')
  // The renewal must use the restored ACME accounts.
  await site.edge.assertContinues(t, first)

  await useConsole(t, first, file)
  t.like((await witness.atMenu('GET', '/settings')).settings.network, {
    cards: [{ card: 1, addresses: ['10.0.0.12/24'] }],
    bonds: [{ cards: [2] }],
  })
})
