/** Gitea, with Chromium and git. */
import assert from 'node:assert/strict'
import { freePort } from '../../../../testing/ports.ts'
import { untilWith } from '../../../../testing/until.ts'
import { accepts, scratchDirectory, startProgram, type Owner } from '../../programs.ts'
import { condaProgram, password, user, type Application } from '../application.ts'
import { run, writeInto } from '../commands.ts'
import type { Workday } from '../workday.ts'

const program: string = condaProgram('gitea')

const settingsOf = (origin: string, port: number): string => `RUN_USER = www-data
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = ${port}
ROOT_URL = ${origin}/
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
[actions]
ENABLED = false
[indexer]
ISSUE_INDEXER_TYPE = db
[log]
LEVEL = Warn
`

async function start(owner: Owner, origin: string): Promise<number> {
  const directory = scratchDirectory(owner)
  const port = await freePort()
  const file = writeInto(directory, 'app.ini', settingsOf(origin, port))
  await run(['chown', '-R', 'www-data', directory])
  // Gitea refuses to run as root.
  const args = ['--reuid=www-data', '--regid=www-data', '--clear-groups', program, '-w', directory, '-c', file]
  const options = { cwd: directory, env: { PATH: '/usr/bin:/bin', HOME: directory, USER: 'www-data' } }
  await startProgram(owner, 'setpriv', [...args, 'web'], options).until('Gitea listens', () => accepts(port))
  const account = ['--username', user, '--password', password, '--email', `${user}@example.test`]
  await run(['setpriv', ...args, 'admin', 'user', 'create', ...account, '--must-change-password=false'], options)
  return port
}

function git(day: Workday, ...args: string[]): Promise<string> {
  const settings = [`http.sslCAInfo=${day.authorityFile}`, `user.name=${user}`, `user.email=${user}@example.test`]
  return day.run('git', ...[...settings, 'core.compression=0'].flatMap((setting) => ['-c', setting]), ...args)
}

const remoteOf = (day: Workday): string => `https://${user}:${password}@${day.host}/${user}/${day.project}.git`

async function push(day: Workday, name: string, content: string | Buffer): Promise<void> {
  day.file(`work/${name}`, content)
  await git(day, '-C', 'work', 'add', '.')
  await git(day, '-C', 'work', 'commit', '-m', day.content.sentence())
  await git(day, '-C', 'work', 'push', remoteOf(day), 'main')
}

export const gitea: Application = {
  name: 'gitea',
  profile: 'git',
  needs: [program, 'git', 'setpriv'],
  start,
  // The review takes a path segment for a name once it has seen two repositories.
  detectDays: 2,
  guardedFields: [
    ['query', '/explore/repos', 'q'],
    ['form', '/user/login', 'user_name'],
    ['form', `/${user}/notes/issues/new`, 'label_ids'],
    ['query', `/${user}/notes.git/info/refs`, 'service'],
  ],
  jobs: {
    async 'sign in and create a private repository'(day) {
      const { page } = day
      await page.goto('/repo/create')
      await page.fill('#user_name', user)
      await page.fill('#password', password)
      await day.submit('form .primary.button')
      await page.fill('#repo_name', day.project)
      await page.fill('#description', day.content.sentence())
      await page.check('[name=private]', { force: true })
      await day.submit('form .primary.button')
      await day.sees('.repo-header', 'Private')
    },
    async 'push code and read it'(day) {
      await git(day, 'init', '--initial-branch=main', 'work')
      await push(day, 'README.md', `${day.secret}\n\n${day.content.markdown()}`)
      await untilWith({ everyMs: 1000 })('Gitea has processed the push', async () => {
        await day.page.reload()
        return day.page.isVisible('#readme')
      })
      await day.assertPrivate(`/${user}/${day.project}/raw/branch/main/README.md`)
    },
    async 'push and clone 50 MB'(day) {
      await push(day, `${day.content.name()}.bin`, day.content.bytes(50))
      await git(day, 'clone', '--bare', remoteOf(day), 'copy')
      assert.equal(await git(day, '-C', 'copy', 'rev-parse', 'main'), await git(day, '-C', 'work', 'rev-parse', 'main'))
    },
    async 'open an issue with code'(day) {
      await day.page.goto(`/${user}/${day.project}/issues/new`)
      await day.page.fill('#issue_title', day.content.sentence())
      await day.page.fill('textarea[name=content]', `${day.secret}\n\n${day.content.markdown()}`)
      await day.submit('#new-issue button:has-text("Create Issue")')
      await day.assertPrivate(`/${user}/${day.project}/issues/1`)
    },
    async 'comment on the issue'(day) {
      await day.page.fill('#comment-form textarea[name=content]', `${day.project}\n\n${day.content.markdown()}`)
      await day.page.click('#comment-button')
      await day.sees('.comment .render-content', day.project)
    },
  },
}
