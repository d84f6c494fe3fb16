/** phpMyAdmin with MariaDB, in Chromium. */
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync } from 'node:fs'
import { mariadbPrograms } from '../../mariadb.ts'
import { scratchDirectory, type Owner } from '../../programs.ts'
import { password, user, type Application } from '../application.ts'
import { writeInto } from '../commands.ts'
import { phpPrograms, servePhp, startDatabase } from './php.ts'

const root: string = '/usr/share/phpmyadmin'

const quoted = (text: string): string => `'${text.replaceAll(/['\\]/g, '$&$&')}'`

async function start(owner: Owner): Promise<number> {
  const directory = scratchDirectory(owner)
  mkdirSync(`${directory}/tmp`)
  const settings = `<?php
    $cfg['blowfish_secret'] = '${password.padEnd(32, '-')}';
    $cfg['TempDir'] = '${directory}/tmp';
    $cfg['VersionCheck'] = false;
    $cfg['SendErrorReports'] = 'never';
    $cfg['Servers'][1] = ['host' => '127.0.0.1', 'port' => '${await startDatabase(owner)}'];`
  writeInto(directory, 'etc/config.inc.php', settings)
  return servePhp(owner, { root, directory, mounts: { '/etc/phpmyadmin': `${directory}/etc` } })
}

export const phpmyadmin: Application = {
  name: 'phpmyadmin',
  needs: [...phpPrograms, ...mariadbPrograms, root],
  start,
  guardedFields: [
    ['query', '/index.php', 'lang'],
    ['form', '/index.php', 'pma_username'],
  ],
  jobs: {
    async 'sign in'(day) {
      await day.page.goto('/')
      await day.page.fill('#input_username', user)
      await day.page.fill('#input_password', password)
      await day.submit('#input_go')
      await day.sees('#server-breadcrumb', 'Server')
    },
    async 'run SQL statements'(day) {
      const { page, project } = day
      await page.goto('/index.php?route=/database/sql&db=site')
      await page.click('#sqlqueryform .CodeMirror')
      // The editor sends its text to be checked whenever the typing pauses.
      await Promise.all([
        page.waitForResponse((response) => response.request().postData()?.includes(project) === true),
        page.keyboard.insertText(`CREATE TABLE ${project} (id SERIAL, note TEXT);
INSERT INTO ${project} (note) VALUES ('${day.secret}'), (${quoted(day.content.code())});
SELECT * FROM ${project} WHERE note LIKE 'private%' OR id > 1;`),
      ])
      await page.click('#button_submit_query')
      await day.sees('.table_results', day.secret)
      await day.assertPrivate(`/index.php?route=/sql&db=site&table=${project}`)
    },
    async 'insert a row with HTML and code'(day) {
      await day.page.goto(`/index.php?route=/table/change&db=site&table=${day.project}`)
      await day.page.locator('#insertForm textarea').first().fill(day.content.markdown())
      await day.page.click('#buttonYes')
      await day.sees('.alert-success', '1 row inserted')
    },
    async 'import a dump'(day) {
      const rows = Array.from({ length: 10 }, () => quoted(day.content.bytes(0.01).toString('hex')))
      const dump = rows.map((row) => `INSERT INTO ${day.project} (note) VALUES (${row});\n`).join('')
      await day.page.goto('/index.php?route=/database/import&db=site')
      await day.page.setInputFiles('#input_import_file', day.file(`${day.project}.sql`, dump))
      await day.page.click('#buttonGo')
      await day.sees('.alert-success', '10 queries executed')
    },
    async 'export the table'({ page, project, secret }) {
      await page.goto(`/index.php?route=/table/export&db=site&table=${project}&single_table=true`)
      const [download] = await Promise.all([page.waitForEvent('download'), page.click('#buttonGo')])
      assert(readFileSync(await download.path()).includes(secret), 'the export lacks a row')
    },
  },
}
