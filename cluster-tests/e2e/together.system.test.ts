/**
 * Two administrators at once, in real browsers on the two nodes of a real cluster: they see each other, a conflict is
 * solved and nothing overwritten, a change is undone; and when the node of one of them is killed, the page goes on at
 * the other one, with the draft.
 */
import test from 'ava'
import type { Browser, Page } from 'playwright-core'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, live, newPage, password, screenshot, signIn, whyNoBrowser } from './browser.ts'
import { DevCluster, freeBasePort, until } from './dev-cluster.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

async function signedIn(browser: Browser, url: string, name: string): Promise<Page> {
  const page = await newPage(browser)
  page.setDefaultTimeout(90_000)
  await signIn(page, `${url}/pools/samples`, name)
  return page
}

const run = skipIf(test.serial, whyNoBrowser())
run('two administrators see each other, solve a conflict, undo, and outlive the node of one of them', async (t) => {
  t.timeout(900_000)
  const cluster = new DevCluster({ vip: '127.0.0.94:18084', basePort: await freeBasePort() })
  const browser = await launchBrowser()
  const configuration = async (): Promise<ConfigView> => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  try {
    await cluster.ready()
    await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })
    await cluster.api('node1', 'PUT', '/users/kim', { role: 'operator', password, mustChangePassword: false })
    const admin = await signedIn(browser, cluster.consoleUrl(1), 'admin')
    const kim = await signedIn(browser, cluster.consoleUrl(2), 'kim')
    const {
      document: {
        pools: [pool],
      },
      revision,
    } = await configuration()
    const [first, second] = pool!.members.map(({ name }) => name)
    const weight = (page: Page, member: string) => page.getByLabel(`Weight of ${member}`)

    // Each administrator sees the other's unapplied edits, across nodes.
    await weight(kim, first!).fill('7')
    await admin.getByTestId('others-here').waitFor()
    await admin.getByTestId('people').click()
    await admin.getByText('is changing pools/samples (1 change, not applied)').waitFor()
    await screenshot(admin, 'real-together')
    await admin.keyboard.press('Escape')

    // Both change the same value. The second one sees the conflict and resolves it.
    await weight(admin, first!).fill('3')
    await weight(admin, second!).fill('5')
    await kim.getByTestId('draft-review').click()
    await kim.getByTestId('apply').click()
    await kim.getByTestId('applied').waitFor()
    await admin.getByTestId('draft-review').filter({ hasText: 'Compare and rebase' }).click()
    await admin.getByTestId('conflict').waitFor()
    t.true(await admin.getByTestId('rebase').isDisabled())
    await screenshot(admin, 'real-conflict')
    await admin.getByText('Use theirs').click()
    await admin.getByTestId('rebase').click()
    await admin.getByTestId('apply').click()
    await admin.getByTestId('applied').waitFor()
    const merged = await configuration()
    t.is(merged.revision, revision + 2)
    t.deepEqual(
      merged.document.pools[0]!.members.slice(0, 2).map((member) => member.weight),
      [7, 5],
    )

    // Undo previews its effect, and then reverts the change.
    await admin.getByTestId('undo').click()
    await admin.getByRole('dialog').getByTestId('changes').waitFor()
    await admin.getByTestId('confirm').click()
    await admin.waitForURL(`**/revisions/${revision + 3}`)
    t.deepEqual(
      (await configuration()).document.pools[0]!.members.slice(0, 2).map((member) => member.weight),
      [7, 1],
    )

    // The leader applies a scheduled change exactly once.
    const { document, revision: newest } = await configuration()
    const change = { ...document, pools: document.pools.map((one) => ({ ...one, retries: 1 })) }
    const scheduled = await cluster.api(
      'node2',
      'POST',
      `/config/schedules?dueEpochMs=${Date.now() + 1500}&comment=tonight`,
      change,
      { 'if-match': `"${newest}"` },
    )
    t.is(scheduled.status, 201, JSON.stringify(scheduled.body))
    await until('the scheduled change is applied', async () => (await configuration()).revision === newest + 1, 60_000)
    t.like(await configuration(), { comment: 'tonight', author: 'local' })
    t.deepEqual((await cluster.api('node1', 'GET', '/config/schedules')).body, [])

    // The node behind kim's page is killed: the page goes on at the other one, signed in, with the draft.
    await kim.getByTestId('applied-close').click()
    await weight(kim, second!).fill('9')
    await kim.getByTestId('draft-count').waitFor()
    const killedMs = performance.now()
    process.kill(cluster.pid('node2'), 'SIGKILL')
    await kim.waitForURL((url) => url.origin === cluster.consoleUrl(1))
    await live(kim)
    t.log(`another node after ${Math.round(performance.now() - killedMs)} ms`)
    await kim.getByText('node2 stopped responding. You are now connected to node1.').waitFor()
    await screenshot(kim, 'real-moved')
    t.is(await weight(kim, second!).inputValue(), '9')
    t.is(kim.url(), `${cluster.consoleUrl(1)}/pools/samples`, 'without what it brought along')
  } catch (error) {
    t.log(cluster.wholeLog)
    throw error
  } finally {
    await browser.close()
    await cluster.destroy()
  }
})
