/** The daily jobs of a site, by command and with curl as the client. Both nodes listen on one address. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import test from 'ava'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../testing/ports.ts'
import { waitFor } from '../lab/wait.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const patience = { timeoutMs: 90_000, everyMs: 300 }
const [first, second] = ['127.28.63.2', '127.28.63.3']

test('seven jobs are turned on, hold through a failover and a restart, and are turned off', async (t) => {
  t.timeout(900_000)
  const checked = new Set<string>()
  const servers = ['a', 'b'].map((name) =>
    createServer(({ url = '' }, response) => {
      checked.add(url)
      response.writeHead(url === '/typo' ? 404 : 200).end(name)
    }).listen(0, '127.0.0.1'),
  )
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const stopServers = () => servers.forEach((server) => server.close().closeAllConnections())
  const cluster = new LoopbackCluster('127.28.63.1')
  t.teardown(stopServers)
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const file = (name: string, text: string): string => {
    writeFileSync(join(cluster.directory, name), text)
    return join(cluster.directory, name)
  }
  const run = async (code: number, ...args: string[]): Promise<string> => {
    const result = await cluster.haechi('node1', ...args)
    t.log(args.join(' '), result.output)
    if (result.code !== code) throw new Error(`${args.join(' ')}: ${result.output}`)
    return result.output
  }
  const site = (line: string, code = 0) => run(code, 'site', ...line.split(' '))
  const issuer = await makeCertificate('Own root', { ca: true })
  for (const name of ['shop', 'old']) {
    const { pem, keyPem } = await makeCertificate(name, { issuer, names: [`${name}.test`] })
    await run(0, 'certificate', 'put', name, file(name, pem + keyPem))
  }
  const [http, https, root] = [await freePort(), await freePort(), file('root', issuer.pem)]
  const [plain, secure] = [`http://shop.test:${http}`, `https://shop.test:${https}`]
  const curl = async (url: string, address = first, ...options: string[]): Promise<string> => {
    const common = ['-s', '--noproxy', '*', '--cacert', root, '--connect-to', `::${address}:`]
    const args = [...common, '-w', ' %{http_code} %{redirect_url}', ...options, url]
    return (await promisify(execFile)('curl', args).catch(() => ({ stdout: 'failed' }))).stdout.trim()
  }
  const gets = (url: string, expected: string | RegExp, address = first) =>
    waitFor(
      `${url} to get ${expected}`,
      async () => {
        const reply = await curl(url, address)
        return (typeof expected === 'string' ? reply === expected : expected.test(reply)) || reply
      },
      patience,
    )
  const jar = join(cluster.directory, 'jar')
  const reaches = (count: number) =>
    waitFor(
      `one visitor to reach ${count} servers`,
      async () => {
        const replies = new Set<string>()
        for (let at = 0; at < 16; at++) replies.add(await curl(secure, first, '-b', jar, '-c', jar))
        return (replies.size === count && [...replies].every((one) => one.endsWith(' 200'))) || [...replies].join()
      },
      patience,
    )
  const served = /^[ab] 200$/
  const to = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`).join(' ')
  for (const host of ['shop.test', 'blog.test'])
    await site(`publish ${host} --to ${to} --no-tls --address ${first} --http-port ${http} --no-test`)

  await site('rule shop.test /admin --status 403')
  await site(`https shop.test --certificate shop --https-port ${https}`)
  await site('sticky shop.test')
  t.regex(await site('health shop.test /typo', 1), /no server passes the check of \/typo.*404/)
  await site('health shop.test /healthz')
  await site(`error-page shop.test ${file('sorry.html', 'Sorry')}`)
  await site('redirect shop.test/old /new')
  t.regex(await site('redirect shop.test/new /old', 1), /in a loop/)
  t.regex(await site('redirect old.test shop.test', 1), /add --acme.*--certificate NAME/)
  await site('redirect old.test shop.test --certificate old')
  await site(`address shop.test --address ${second}`)
  t.regex(
    await site('show shop.test'),
    /127\.28\.63\.3.*HTTPS: on.*sessions: cookie.*\/healthz.*502 503 504.*old\.test to.*permanent redirect to \/new/s,
  )
  const allAreOn = async (): Promise<void> => {
    for (const address of [first, second]) {
      await gets(`${plain}/x?q=1`, `308 ${secure}/x?q=1`, address)
      await gets(`${secure}/old/x?q=1`, `301 ${secure}/new/x?q=1`, address)
      await gets(`${secure}/older`, served, address)
      await gets(`${secure}/admin`, /\b403$/, address)
    }
    for (const old of [`http://old.test:${http}`, `https://old.test:${https}`])
      await gets(`${old}/a%20b/c?q=1`, `301 ${secure}/a%20b/c?q=1`)
    await gets(`http://blog.test:${http}/old`, served)
    await reaches(1)
  }
  await allAreOn()
  await waitFor('the health path to be checked', async () => checked.has('/healthz'), patience)
  await cluster.kill('node1')
  await allAreOn()
  await cluster.start('node1')
  await cluster.until('node1', 'its API reports a quorum', ({ quorum }) => quorum)
  await cluster.stop('node2')
  await allAreOn()

  await site('sticky shop.test off')
  await reaches(2)
  await site('health shop.test off')
  await site('redirect shop.test/old off')
  await gets(`${secure}/old/x`, served)
  await site('redirect old.test off --accept-effect all')
  await gets(`http://old.test:${http}/`, /\b404$/)
  await site(`address shop.test --remove ${second} --accept-effect all`)
  await gets(secure, 'failed', second)
  await site('https shop.test off --accept-effect all')
  await gets(plain, served)
  await gets(`${plain}/admin`, /\b403$/)
  await site('redirect blog.test shop.test')
  await gets(`http://blog.test:${http}/x?q`, `301 ${secure}/x?q`)
  await site('redirect blog.test off')
  await gets(`http://blog.test:${http}/`, served)
  stopServers()
  await gets(secure, /^Sorry 50[23]$/)
  t.notRegex(await curl(`http://blog.test:${http}/`), /Sorry/)
  await site('error-page shop.test off')
  await gets(secure, /(?<!Sorry )50[23]$/)
})
