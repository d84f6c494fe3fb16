/** The real program runs with and without each harmless entry. An entry that changes a result is never "not needed". */
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Draft } from '../../../node/import/draft/draft.ts'
import type { Files } from '../../../node/import/draft/files.ts'
import { importHaproxy } from '../../../node/import/haproxy/haproxy.ts'
import { importNginx } from '../../../node/import/nginx/nginx.ts'
import { freePort } from '../../../testing/ports.ts'
import { findProgram } from '../../../testing/find-program.ts'
import { accepts, startProgram, testWith } from '../programs.ts'
import { haproxy } from './haproxy.ts'
import { nginx } from './nginx.ts'
import { send, startSite, type Probe } from './site.ts'
import { casesOf } from './table.ts'

const probes: readonly Probe[] = [
  { path: '//a?b=1;c=2', headers: { cookie: 'a = 1', referer: 'http://other.test/', authorization: 'Basic YTpi' } },
  { headers: { 'x-large': 'a'.repeat(3000) } },
  { headers: { connection: 'upgrade', upgrade: 'websocket' } },
  { method: 'POST', body: 'a'.repeat(20_000) },
  { method: 'TRACE' },
  { path: '/denied' },
  { path: '/files/' },
  { path: '/files/a.html', headers: { range: 'bytes=0-1' } },
]
const files: Files = { read: (path) => [{ path, text: readFileSync(path, 'utf8') }] }
const needs = [
  'openssl',
  '/usr/lib/nginx/modules/ngx_stream_module.so',
  ...(process.getuid?.() === 0 ? [] : ['root privileges']),
]

for (const subject of [nginx, haproxy]) {
  const { program } = subject
  for (const [name, { cases, absent }] of Object.entries(subject.tables)) {
    testWith(program, ...needs)(
      `${program}, ${name}: an entry changes no result, or the import accounts for it`,
      async (t) => {
        const site = await startSite(t)
        writeFileSync(join(site.directory, 'empty'), '')
        writeFileSync(join(site.directory, 'tickets'), `${'A'.repeat(64)}\n`.repeat(3))
        execFileSync('openssl', 'genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out dh'.split(' '), {
          cwd: site.directory,
        })
        const port = await freePort()
        const resultsOf = async (file: string): Promise<string> => {
          const running = startProgram(t, program, subject.arguments(file))
          await running.until(`${program} listens`, () => accepts(port))
          const results = await Promise.all(probes.map((probe) => send(port, probe)))
          await running.stop()
          return results.join('\n')
        }
        const baseline = await resultsOf(site.write(subject.configuration('', ''), port).file)
        t.regex(baseline, /^200 .*\n403 /s)
        const faults: string[] = []
        for (const [slot, list] of Object.entries(cases)) {
          for (const written of casesOf(list)) {
            const line = written.replace(/^!/, '')
            const { file, text } = site.write(subject.configuration(slot, line), port)
            const results = await resultsOf(file).catch((error: Error) => void faults.push(`${line}: ${error.message}`))
            if (results === undefined) continue
            const hasEffect = results !== baseline
            if (hasEffect !== written.startsWith('!')) faults.push(`${written}: ${results}`)
            const { notes } = (program === 'nginx' ? importNginx : importHaproxy)(text, files) as Draft
            const own = notes.filter((note) => note.text.includes(line.split(' ')[0]!))
            if (hasEffect && own.some(({ kind }) => kind === 'needless')) faults.push(`${line}: reported as not needed`)
          }
        }
        for (const keyword of casesOf(absent)) {
          const { file } = site.write(subject.configuration(Object.keys(cases)[0]!, keyword), port)
          const { stderr } = spawnSync(findProgram(program)!, [subject.checkOption, ...subject.arguments(file)], {
            encoding: 'utf8',
          })
          if (!/unknown|not allowed here|invalid parameter|but got|no(t| longer) supported/.test(stderr))
            faults.push(`${keyword} needs a case, because ${program} knows it: ${stderr}`)
        }
        t.log(`${casesOf(absent).length} entries are untested, because this build of ${program} rejects them`)
        t.deepEqual(faults, [])
      },
    )
  }
}
