/** The WAF's defaults pass everyday texts, and uploads from real clients. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { ExecutionContext } from 'ava'
import { launchBrowser } from '../../e2e/browser.ts'
import { proxyTo } from '../haechi.ts'
import { scratchDirectory, startProgram, testWith } from '../programs.ts'
import { everydayFileNames, everydayTexts } from './everyday-texts.ts'

const rules = '/usr/share/modsecurity-crs/rules'
const allPassed = everydayFileNames.map(() => 200).join('-')

/** Uploads a file of each name, and reports the statuses. */
const page = `<!doctype html><meta charset="utf-8"><script type="module">
const statuses = []
for (const name of ${JSON.stringify(everydayFileNames)}) {
  const body = new FormData()
  body.append('file', new File([new Uint8Array(3_000_000)], name))
  statuses.push((await fetch('/upload', { method: 'POST', body })).status)
}
await fetch('/report/' + statuses.join('-'))
</script>`

async function startSite(t: ExecutionContext): Promise<{ url: string; report: Promise<string> }> {
  const { promise: report, resolve } = Promise.withResolvers<string>()
  const member = createServer((request, response) => {
    if (request.url!.startsWith('/report/')) resolve(request.url!.slice('/report/'.length))
    request.resume().on('end', () => response.setHeader('content-type', 'text/html').end(page))
  })
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const listener = { waf: { inspectionTimeout: '60s' } }
  const { url } = await proxyTo(t, 'net', [(member.address() as AddressInfo).port], { listener })
  return { url, report }
}

testWith(rules, 'curl')('everyday texts pass as forms, JSON and uploads, and so do uploads from curl', async (t) => {
  const { url } = await startSite(t)
  for (const message of Object.values(everydayTexts).flat()) {
    const upload = new FormData()
    upload.append('message', message)
    upload.append('file', new File([message], `${message}.txt`))
    const json = new Blob([JSON.stringify({ message })], { type: 'application/json' })
    for (const body of [new URLSearchParams({ message }), json, upload]) {
      const response = await fetch(url, { method: 'POST', body })
      t.is(response.status, 200, `${message}: ${await response.text()}`)
    }
  }
  const file = join(scratchDirectory(t), 'file')
  writeFileSync(file, randomBytes(3_000_000))
  for (const name of everydayFileNames) {
    const field = `file=@${file};filename=${JSON.stringify(name)}`
    const { stdout } = await promisify(execFile)('curl', ['-so', '/dev/null', '-w', '%{http_code}', '-F', field, url])
    t.is(stdout, '200', name)
  }
})

testWith(rules, 'chromium')('uploads from Chromium pass', async (t) => {
  const { url, report } = await startSite(t)
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  await (await browser.newPage()).goto(url)
  t.is(await report, allPassed)
})

testWith(rules, 'firefox-esr')('uploads from Firefox pass', async (t) => {
  const { url, report } = await startSite(t)
  const home = scratchDirectory(t)
  startProgram(t, 'firefox-esr', ['--headless', '--no-remote', '--profile', home, url], {
    env: { ...process.env, HOME: home },
  })
  t.is(await report, allPassed)
})
