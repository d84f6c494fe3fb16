/** DokuWiki with a private namespace, in Chromium. */
import { createHash } from 'node:crypto'
import { cpSync } from 'node:fs'
import { scratchDirectory, type Owner } from '../../programs.ts'
import { password, user, type Application } from '../application.ts'
import { writeInto } from '../commands.ts'
import { phpPrograms, servePhp } from './php.ts'

const root: string = '/usr/share/dokuwiki'

function start(owner: Owner, origin: string): Promise<number> {
  const directory = scratchDirectory(owner)
  cpSync('/var/lib/dokuwiki/data', `${directory}/data`, { recursive: true })
  const hash = createHash('sha1').update(password).digest('hex')
  writeInto(directory, 'acl/users.auth.php', `${user}:${hash}:Editor:${user}@example.test:user\n`)
  writeInto(directory, 'acl/acl.auth.php', '* @ALL 1\n* @user 16\nteam:* @ALL 0\nteam:* @user 16\n')
  const settings = { savedir: `${directory}/data`, baseurl: origin, useacl: 1, updatecheck: 0, dnslookups: 0 }
  const lines = Object.entries(settings).map(([name, value]) => `$conf['${name}'] = ${JSON.stringify(value)};`)
  const mounts = {
    '/etc/dokuwiki/local.php': writeInto(directory, 'local.php', `<?php ${lines.join('\n')}`),
    '/var/lib/dokuwiki/acl': `${directory}/acl`,
  }
  return servePhp(owner, { root, directory, mounts })
}

export const dokuwiki: Application = {
  name: 'dokuwiki',
  profile: 'dokuwiki',
  needs: [...phpPrograms, root],
  start,
  guardedFields: [
    ['query', '/doku.php', 'id'],
    ['form', '/doku.php', 'u'],
    ['query', '/lib/exe/fetch.php', 'media'],
  ],
  jobs: {
    async 'sign in'(day) {
      await day.page.goto('/doku.php?do=login')
      await day.page.fill('[name=u]', user)
      await day.page.fill('[name=p]', password)
      await day.submit('#dw__login [type=submit]')
      await day.sees('li.user', user)
    },
    async 'preview and save a private page with code'(day) {
      const { page, content } = day
      const text = `====== ${content.sentence()} ======\n${day.secret} ${day.project}\n<code>\n${content.code()}\n</code>`
      await page.goto(`/doku.php?id=team:${day.project}&do=edit`)
      await page.fill('#wiki__text', text)
      await day.submit('#edbtn__preview')
      await day.sees('.preview', day.secret)
      await page.fill('#edit__summary', content.sentence())
      await day.submit('#edbtn__save')
      await day.assertPrivate(`/doku.php?id=team:${day.project}`)
    },
    async 'upload and download a document'(day) {
      const bytes = day.content.pdf(5)
      await day.page.goto('/lib/exe/mediamanager.php?ns=wiki')
      await day.page.setInputFiles('.qq-upload-button input', day.file(`${day.project}.pdf`, bytes))
      await day.page.click('#mediamanager__upload_button')
      await day.page.locator('.qq-upload-success').waitFor()
      await day.assertPublic(`/lib/exe/fetch.php?media=wiki:${day.project}.pdf`, bytes)
    },
    async search(day) {
      await day.page.goto(`/doku.php?do=search&q=${day.project}`)
      await day.sees('.search_quickresult', day.project)
    },
  },
}
