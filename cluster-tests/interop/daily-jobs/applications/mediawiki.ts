/** A private MediaWiki, in Chromium. It has no profile, so its review does all the tuning. */
import { appendFileSync, mkdirSync } from 'node:fs'
import { scratchDirectory, type Owner } from '../../programs.ts'
import { password, user, type Application } from '../application.ts'
import { run } from '../commands.ts'
import { phpPrograms, servePhp } from './php.ts'

const root: string = '/usr/share/mediawiki'

async function start(owner: Owner, origin: string): Promise<number> {
  const directory = scratchDirectory(owner)
  for (const name of ['etc', 'images', 'cache']) mkdirSync(`${directory}/${name}`)
  const storage = ['--dbtype=sqlite', `--dbpath=${directory}/data`, `--confpath=${directory}/etc`]
  const site = [`--server=${origin}`, '--scriptpath=', '--skins=Vector', `--pass=${password}`, 'Notes', user]
  await run(['php', `${root}/maintenance/install.php`, ...storage, ...site])
  const settings = `
    $wgGroupPermissions['*']['read'] = $wgGroupPermissions['*']['edit'] = false;
    $wgPingback = $wgEnableEmail = $wgUseInstantCommons = false;
    $wgEnableUploads = true;
    $wgFileExtensions[] = 'pdf';
    $wgUploadDirectory = '${directory}/images';
    $wgCacheDirectory = '${directory}/cache';`
  appendFileSync(`${directory}/etc/LocalSettings.php`, settings)
  return servePhp(owner, { root, directory, mounts: { '/etc/mediawiki': `${directory}/etc` } })
}

export const mediawiki: Application = {
  name: 'mediawiki',
  needs: [...phpPrograms, root],
  start,
  guardedFields: [
    ['query', '/index.php', 'title'],
    ['form', '/index.php', 'wpName'],
    ['form', '/api.php', 'action'],
  ],
  jobs: {
    async 'sign in'(day) {
      await day.page.goto('/index.php?title=Special:UserLogin')
      await day.page.fill('#wpName1', user)
      await day.page.fill('#wpPassword1', password)
      await day.submit('#wpLoginAttempt')
      await day.sees('#pt-userpage', user)
    },
    async 'preview and save a page with HTML and code'(day) {
      const { page, content } = day
      await page.goto(`/index.php?title=Notes_${day.project}&action=edit`)
      await page.fill('#wpTextbox1', `== ${content.sentence()} ==\n<b>${day.secret}</b>\n<pre>${content.code()}</pre>`)
      // The editor also sends its text in the background, unless the page is left at once.
      const stashed = page.waitForResponse((one) => one.url().endsWith('/api.php') && one.request().method() === 'POST')
      await Promise.all([stashed, day.submit('#wpPreview')])
      await day.sees('#wikiPreview', day.secret)
      await page.fill('#wpSummary', content.sentence())
      await day.submit('#wpSave')
      await day.assertPrivate(`/index.php?title=Notes_${day.project}`)
    },
    async 'edit a section and compare the revisions'(day) {
      await day.submit('.mw-editsection a')
      await day.page.fill('#wpTextbox1', `== Steps ==\n${day.project}\n<pre>${day.content.code()}</pre>`)
      await day.submit('#wpSave')
      await day.page.goto(`/index.php?title=Notes_${day.project}&diff=cur`)
      await day.sees('.diff-addedline', day.project)
    },
    async 'upload a document'(day) {
      await day.page.goto('/index.php?title=Special:Upload')
      await day.page.setInputFiles('#wpUploadFile', day.file(`${day.project}.pdf`, day.content.pdf(5)))
      await day.page.fill('#wpUploadDescription', day.content.sentence())
      await day.submit('[name=wpUpload]')
      await day.sees('#firstHeading', `${day.project}.pdf`)
    },
    async search(day) {
      await day.page.goto(`/index.php?search=${day.project}&fulltext=1`)
      await day.sees('.mw-search-result', day.project)
    },
  },
}
