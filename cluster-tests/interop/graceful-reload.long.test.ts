/** Browsers post forms while gunicorn and Apache reload gracefully. No POST may be processed twice, and none to gunicorn may fail. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ExecutionContext } from 'ava'
import { importHaproxy } from '../../node/import/haproxy/haproxy.ts'
import { freePort } from '../../testing/ports.ts'
import { runApache } from './apache.ts'
import { http1Browser, http2Browser, maxRepeats, type Browser, type Outcome } from './browsers.ts'
import { runHaechi, testOnTransports } from './haechi.ts'
import { https, startSites, writeCertificates } from './http2/sites.ts'
import { accepts, scratchDirectory, startProgram } from './programs.ts'

interface Server {
  readonly port: number
  reload(): void
  /** The path of each POST that it has processed. */
  processed(): string[]
}

const reloads = 4
const browsersPerVersion = 4

const application = `import time
def application(environ, start_response):
    environ['wsgi.input'].read()
    if environ['REQUEST_METHOD'] == 'POST':
        with open('posts', 'a') as log: log.write(environ['PATH_INFO'] + '\\n')
        time.sleep(0.02)
    start_response('200 OK', [('Content-Length', '2')])
    return [b'ok']
`

const linesIn = (file: string): string[] => readFileSync(file, 'utf8').split('\n').filter(Boolean)

async function startGunicorn(t: ExecutionContext, workerClass: string): Promise<Server> {
  const [directory, port] = [scratchDirectory(t), await freePort()]
  writeFileSync(join(directory, 'app.py'), application)
  const threads = workerClass === 'gthread' ? '4' : '1'
  const options = ['--chdir', directory, '-b', `127.0.0.1:${port}`, '-k', workerClass, '-w', '2', '--threads', threads]
  const gunicorn = startProgram(t, 'gunicorn', [...options, 'app'], { detached: true })
  await gunicorn.until('gunicorn listens', () => accepts(port))
  return {
    port,
    reload: () => void gunicorn.process.kill('SIGHUP'),
    processed: () => linesIn(join(directory, 'posts')),
  }
}

async function startApache(t: ExecutionContext): Promise<Server> {
  const directory = scratchDirectory(t)
  const port = await runApache(
    t,
    directory,
    ['alias'],
    'Redirect 204 /\nCustomLog posts "%U" "expr=%{REQUEST_METHOD} == \'POST\'"',
  )
  return {
    port,
    // The signal of `apachectl graceful`.
    reload: () => void process.kill(Number(readFileSync(join(directory, 'httpd.pid'), 'utf8')), 'SIGUSR1'),
    processed: () => linesIn(join(directory, 'posts')),
  }
}

/** Posts through each origin during the same reloads. @returns for each origin and version, the counts by outcome */
async function postDuringReloads(
  server: Server,
  origins: Readonly<Record<string, string>>,
): Promise<Record<string, Record<string, number>>> {
  const counts: Record<string, Record<string, number>> = {}
  const done = new AbortController()
  let posts = 0
  const visit = async (name: string, browser: Browser): Promise<void> => {
    const count = (outcome: Outcome): void => void ((counts[name] ??= {})[outcome] = (counts[name][outcome] ?? 0) + 1)
    while (!done.signal.aborted) {
      const path = `/${name.replace(' ', '/')}/${++posts}`
      let outcome = await browser.post(path)
      for (let repeats = 0; outcome === 'repeat' && repeats < maxRepeats; repeats++) {
        count(outcome)
        outcome = await browser.post(path)
      }
      count(outcome === 'repeat' ? 'failed' : outcome)
      await sleep(20 + ((posts * 37) % 200))
    }
    browser.close()
  }
  const visits = Object.entries(origins).flatMap(([name, origin]) =>
    Array.from({ length: browsersPerVersion }, () => [
      visit(`${name} http1`, http1Browser(origin)),
      visit(`${name} http2`, http2Browser(origin)),
    ]).flat(),
  )
  for (let i = 0; i <= reloads; i++) {
    await sleep(2500)
    if (i < reloads) server.reload()
  }
  done.abort()
  await Promise.all(visits)
  return counts
}

const haproxyFile = (port: number, certificate: string, server: Server): string => `listen site
  mode http
  timeout connect 30s
  timeout client 30s
  timeout server 30s
  bind 127.0.0.1:${port} ssl crt ${certificate} alpn h2,http/1.1
  server one 127.0.0.1:${server.port}
`

/** The number is the most 502s. Apache half-closes an idle connection and reads on, so a POST that crosses that gets one. */
const servers: readonly [string, string, number, (t: ExecutionContext) => Promise<Server>][] = [
  ['gunicorn with gthread workers', 'gunicorn', 0, (t) => startGunicorn(t, 'gthread')],
  ['gunicorn with sync workers', 'gunicorn', 0, (t) => startGunicorn(t, 'sync')],
  ['Apache', 'apache2', reloads, startApache],
]

for (const [name, program, max502s, start] of servers)
  testOnTransports(
    [program, 'haproxy'],
    `bug: reloads of ${name} fail at most ${max502s} POSTs`,
    async (t, transport) => {
      const server = await start(t)
      const [certificates, theirPort, ourPort] = [writeCertificates(t), await freePort(), await freePort()]
      const file = join(scratchDirectory(t), 'haproxy.cfg')
      writeFileSync(file, `global\n  maxconn 100\n${haproxyFile(theirPort, join(certificates, 'local.pem'), server)}`)
      const haproxy = startProgram(t, 'haproxy', ['-db', '-f', file])
      const { pools, listeners } = importHaproxy(haproxyFile(ourPort, 'local.pem', server)).document() as {
        pools: object[]
        listeners: { name: string }[]
      }
      const document = { pools, listeners: listeners.map((listener) => ({ ...listener, ...https })) }
      await runHaechi(t, transport, document, ['--certificates', certificates])
      const pool = { abortOnClose: true, retries: 3, retryDelay: '1s' }
      const { published } = await startSites(t, transport, {
        published: { members: [server.port], pool, listener: https },
      })
      await haproxy.until('HAProxy listens', () => accepts(theirPort))

      const origins = { haproxy: `https://127.0.0.1:${theirPort}`, imported: `https://127.0.0.1:${ourPort}`, published }
      const counts = Object.entries(await postDuringReloads(server, origins))
      for (const [client, outcomes] of counts) t.log(`${client}: ${JSON.stringify(outcomes)}`)
      const isFailure = (outcome: string): boolean => !/^(repeat|2..|502)$/.test(outcome)
      const ours = counts.filter(([client]) => !client.startsWith('haproxy'))
      const failed = ours.filter(([, all]) => Object.keys(all).some(isFailure))
      t.deepEqual(failed, [])
      t.true(ours.reduce((sum, [, all]) => sum + (all[502] ?? 0), 0) <= max502s)
      const processed = server.processed().filter((path) => !path.startsWith('/haproxy'))
      t.true(processed.length > 0)
      t.is(new Set(processed).size, processed.length, 'no POST is processed twice')
    },
  )
