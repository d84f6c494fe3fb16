/** The console in a browser: sites, servers and certificates show their own findings. */
import { assess } from '../../node/observe/findings/assess.ts'
import { demand } from '../../testing/demands.ts'
import { opened, overflow, settled, wholePage, withBrowser } from '../fixture/browser.ts'

demand('whole-core')

/** Adds an expired certificate, a slow member and a standby. */
function addProblems(node): void {
  const original = node.overview.bind(node)
  const changes = { 'api/0': { latencyMs: 4000 }, 'shop/2': { standby: true } }
  const dependencies = [{ kind: 'certificate', name: 'legacy', deadline: { endEpochMs: 1, what: 'CN=legacy' } }]
  node.overview = (history) => {
    const overview = original(history)
    const pools = overview.pools.map((pool) => ({
      ...pool,
      severity: undefined,
      members: pool.members.map((one, at) => ({ ...one, ...changes[`${pool.name}/${at}`] })),
    }))
    return assess({ overview: { ...overview, pools }, dependencies, document: node.current.document }).overview
  }
}

const pages = [
  ['overview', '/', 'node-gone', undefined],
  ['site', '/sites/api.example.com', 'member-slow', 'certificate-expired'],
  ['servers', '/servers', 'member-slow', 'node-gone'],
  ['certificates', '/certificates', 'certificate-expired', 'member-slow'],
  ['sites', '/sites', undefined, undefined],
]

for (const [language, width] of [
  ['en', 1280],
  ['ko', 390],
] as const) {
  withBrowser(`pages list their own findings and mark their rows: ${language}, ${width} pixels`, async (t) => {
    await opened({ scene: 'troubled', language, width }, async ({ page, fixture, errors }) => {
      addProblems(fixture)
      for (const [name, path, own, foreign] of pages) {
        await page.goto(path)
        await settled(page)
        if (own) await page.locator(`[data-code=${own}]`).waitFor()
        if (foreign) t.is(await page.locator(`[data-code=${foreign}]`).count(), 0, name)
        if (name.endsWith('s')) await page.locator('.h-finding-mark').first().waitFor()
        await wholePage(page, `findings-${name}-${language}`)
        t.true((await overflow(page)) <= 0, name)
      }
      t.deepEqual(errors, [])
    })
  })
}
