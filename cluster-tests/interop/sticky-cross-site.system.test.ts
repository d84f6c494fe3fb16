/** Chromium returns by POST from another site, as from a sign-in or payment page, and keeps its member. */
import { demand } from '../../testing/demands.ts'
import { launchBrowser } from '../e2e/browser.ts'
import { startMember } from './http2/member.ts'
import { https, startSites } from './http2/sites.ts'
import { testWith } from './programs.ts'

demand('whole-core')

testWith('chromium')('Chromium keeps its member through a cross-site POST, and over plain HTTP', async (t) => {
  const members = await Promise.all(
    ['a', 'b', 'c'].map(async (name) => {
      const { port } = await startMember(t, ({ method, headers }, response) => {
        response.setHeader('content-type', 'text/html')
        response.end(`<link rel="icon" href="data:,">${name} ${method} ${headers['sec-fetch-site']} ${headers.cookie}`)
      })
      return port
    }),
  )
  const pool = { persistence: { type: 'cookie' } }
  const { shop, plain } = await startSites(t, 'net', {
    shop: { members, pool, listener: https },
    plain: { members, pool, listener: {} },
  })
  const bank = await startMember(t, (_request, response) => {
    response.setHeader('content-type', 'text/html').end(`<form method="post" action="${shop}/return"><button>Pay`)
  })
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const tab = await browser.newPage({ ignoreHTTPSErrors: true })
  const visit = async (url) => {
    await tab.goto(url)
    return (await tab.textContent('body'))[0]
  }
  const pay = async () => {
    await tab.goto(`http://localhost:${bank.port}/`)
    await Promise.all([tab.waitForURL(`${shop}/return`), tab.click('button')])
    return tab.textContent('body')
  }
  // Releases up to 0.7.0 set only the first cookie.
  const dropCopy = () => tab.context().clearCookies({ name: 'haechi-shop.cross-site' })

  const own = await visit(shop)
  t.is(await pay(), `${own} POST cross-site undefined`)
  t.is(await visit(shop), own)

  await dropCopy()
  t.is(await visit(shop), own)
  t.is(await pay(), `${own} POST cross-site undefined`)

  await dropCopy()
  t.not((await pay())[0], own, 'Chromium withholds the first cookie')
  t.is(await visit(shop), own)
  t.is(await pay(), `${own} POST cross-site undefined`)

  const first = await visit(plain)
  t.deepEqual([await visit(plain), await visit(plain)], [first, first])
})
