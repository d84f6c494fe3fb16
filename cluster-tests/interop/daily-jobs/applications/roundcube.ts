/** Roundcube with Dovecot and aiosmtpd, in Chromium. It has one URL for everything. Each day has its own user. */
import { chmodSync, mkdirSync, symlinkSync } from 'node:fs'
import { freePort } from '../../../../testing/ports.ts'
import { accepts, scratchDirectory, startProgram, type Owner } from '../../programs.ts'
import type { Application } from '../application.ts'
import { run, writeInto } from '../commands.ts'
import type { Workday } from '../workday.ts'
import { phpPrograms, servePhp } from './php.ts'

const root: string = '/var/lib/roundcube/public_html'

/** It accepts every user and password. Resolves with its port. */
async function startImap(owner: Owner): Promise<number> {
  const directory = scratchDirectory(owner)
  const port = await freePort()
  const settings = `base_dir = ${directory}/run
state_dir = ${directory}/state
log_path = ${directory}/log
listen = 127.0.0.1
protocols = imap
ssl = no
mail_location = maildir:${directory}/mail/%n
passdb {
  driver = static
  args = nopassword=y
}
userdb {
  driver = static
  args = uid=nobody gid=nogroup
}
service imap-login {
  inet_listener imap {
    port = ${port}
  }
}
`
  mkdirSync(`${directory}/mail`)
  chmodSync(`${directory}/mail`, 0o777)
  const args = ['-F', '-c', writeInto(directory, 'dovecot.conf', settings)]
  await startProgram(owner, 'dovecot', args, { detached: true }).until('Dovecot listens', () => accepts(port))
  return port
}

async function startSmtp(owner: Owner): Promise<number> {
  const port = await freePort()
  const args = ['--nosetuid', '--listen', `127.0.0.1:${port}`, '-c', 'aiosmtpd.handlers.Sink']
  await startProgram(owner, 'aiosmtpd', args).until('aiosmtpd listens', () => accepts(port))
  return port
}

async function start(owner: Owner, prefix: string): Promise<number> {
  const directory = scratchDirectory(owner)
  await run(['sqlite3', `${directory}/db`, '.read /usr/share/roundcube/SQL/sqlite.initial.sql'])
  const settings = {
    db_dsnw: `sqlite:///${directory}/db`,
    imap_host: `127.0.0.1:${await startImap(owner)}`,
    smtp_host: `127.0.0.1:${await startSmtp(owner)}`,
    smtp_user: '',
    mail_domain: 'example.test',
    temp_dir: directory,
    log_dir: directory,
    create_default_folders: true,
    enable_spellcheck: false,
    htmleditor: 1,
  }
  const lines = Object.entries(settings).map(([name, value]) => `$config['${name}'] = ${JSON.stringify(value)};`)
  const mounts = { '/etc/roundcube/config.inc.php': writeInto(directory, 'config.php', `<?php ${lines.join('\n')}`) }
  if (prefix === '/') return servePhp(owner, { root, directory, mounts })
  const parent = scratchDirectory(owner)
  symlinkSync(root, parent + prefix.slice(0, -1))
  return servePhp(owner, { root: parent, directory, mounts })
}

async function send(day: Workday, prefix: string, html: string, attachment?: string): Promise<void> {
  const { page, content } = day
  const title = content.name()
  await page.goto(`${prefix}?_task=mail&_action=compose&_to=${content.name()}@example.test`)
  await page.waitForFunction('window.tinymce?.activeEditor?.initialized')
  await page.fill('#compose-subject', `${title} ${content.sentence()}`)
  await page.evaluate(`void tinymce.activeEditor.setContent(${JSON.stringify(html)})`)
  if (attachment !== undefined) {
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.click('#compose-attachments .attach')])
    await chooser.setFiles(attachment)
    await page.locator('#attachment-list .attachment-size').waitFor()
  }
  await day.submit('.formbuttons .send')
  await page.goto(`${prefix}?_task=mail&_mbox=Sent`)
  await day.sees('#messagelist', title)
}

function roundcubeAt(name: string, prefix: string): Application {
  return {
    name,
    needs: [...phpPrograms, 'dovecot', 'aiosmtpd', 'sqlite3', root],
    start: (owner) => start(owner, prefix),
    guardedFields: [
      ['form', `${prefix}?_task=login`, '_user'],
      ['form', `${prefix}?_task=login`, '_pass'],
      ['query', prefix, '_task'],
    ],
    jobs: {
      async 'sign in with a password that ends in !@#'(day) {
        await day.page.goto(prefix)
        await day.page.fill('#rcmloginuser', day.project)
        await day.page.fill('#rcmloginpwd', `${day.content.name()}!@#`)
        await day.submit('#rcmloginsubmit')
        await day.sees('.username', day.project)
      },
      async 'send code and a document'(day) {
        const code = day.content.code().replaceAll('&', '&amp;').replaceAll('<', '&lt;')
        await send(day, prefix, `<p>${day.secret}</p><pre>${code}</pre>`, day.file('plan.pdf', day.content.pdf(1)))
        await day.assertPrivate(`${prefix}?_task=mail&_action=show&_mbox=Sent&_uid=1`)
      },
      async 'send a pasted picture'(day) {
        const picture = `<img src="data:image/png;base64,${day.content.bytes(0.15).toString('base64')}">`
        await send(day, prefix, `<p>${day.content.sentence()}</p>${picture}`)
      },
    },
  }
}

export const roundcube: Application = roundcubeAt('roundcube', '/')
export const roundcubeBelowPrefix: Application = roundcubeAt('roundcube-prefix', '/mail/')
