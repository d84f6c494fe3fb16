/** Chromium sends a POST again if Haechi refuses its stream, so Haechi must not do that after a mere reset. */
import { testWith } from '../programs.ts'
import { emptyPage, launchWithQuic, openTab } from './browser.ts'
import { http3Needs, startSite } from './site.ts'

const post = `fetch('/pay', { method: 'POST', body: 'a=b' }).then((response) => response.status, String)`

for (const protocol of ['h2', 'h3'])
  testWith('chromium', ...http3Needs)(
    `bug: over ${protocol}, Chromium does not resend a POST that a member has read before a reset`,
    async (t) => {
      let posts = 0
      const { port, origin } = await startSite(t, 'net', (request, response) => {
        if (request.url !== '/pay') response.writeHead(200, { 'content-type': 'text/html' }).end(emptyPage)
        else if (++posts === 1) request.socket.resetAndDestroy()
        else response.writeHead(201).end()
      })
      const { page, responses } = await openTab(await launchWithQuic(t, protocol === 'h3' ? port : 1))
      await page.goto(origin)
      t.deepEqual([await page.evaluate(post), posts, responses[0]?.protocol], [502, 1, protocol])
    },
  )
