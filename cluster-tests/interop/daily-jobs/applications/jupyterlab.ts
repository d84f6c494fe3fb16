/** JupyterLab with a Python kernel, in Chromium. */
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Response } from 'playwright-core'
import { freePort } from '../../../../testing/ports.ts'
import { accepts, scratchDirectory, startProgram, type Owner } from '../../programs.ts'
import { condaProgram, password, type Application } from '../application.ts'
import type { Workday } from '../workday.ts'

const program: string = condaProgram('jupyter-lab')

async function start(owner: Owner): Promise<number> {
  const directory = scratchDirectory(owner)
  const port = await freePort()
  mkdirSync(`${directory}/notebooks`)
  const args = [
    '--allow-root',
    '--no-browser',
    '--expose-app-in-browser',
    '--ip=127.0.0.1',
    `--port=${port}`,
    `--IdentityProvider.token=${password}`,
    '--ServerApp.allow_remote_access=True',
    '--ServerApp.trust_xheaders=True',
    '--LabApp.extension_manager=readonly',
    '--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate',
    '--LabApp.news_url=None',
  ]
  const options = { cwd: `${directory}/notebooks`, env: { PATH: dirname(program), HOME: directory } }
  await startProgram(owner, program, args, options).until('JupyterLab listens', () => accepts(port))
  return port
}

/** Runs statements in the page. `panel` is the open notebook, and `command` does what a menu item does. */
async function inLab({ page }: Workday, statements: string): Promise<void> {
  await page.evaluate(`(async () => {
    await jupyterapp.restored
    const panel = jupyterapp.shell.currentWidget
    const command = (...args) => jupyterapp.commands.execute(...args)
    ${statements}
  })()`)
}

function runCell(day: Workday, source: string): Promise<void> {
  return inLab(
    day,
    `panel.content.activeCell.model.sharedModel.setSource(${JSON.stringify(source)})
    await command('notebook:run-cell-and-insert-below')`,
  )
}

export const jupyterlab: Application = {
  name: 'jupyterlab',
  profile: 'rest',
  needs: [program],
  start,
  guardedFields: [
    ['query', '/login', 'next'],
    ['query', '/api/contents/notes.ipynb', 'type'],
    ['json', '/api/kernels', 'name'],
    ['json', '/api/sessions', 'path'],
  ],
  jobs: {
    async 'sign in'(day) {
      await day.page.goto('/lab?reset')
      await day.page.fill('#password_input', password)
      await day.submit('#login_submit')
      await day.page.locator('.jp-Launcher').waitFor()
    },
    async 'run code, and save the notebook'(day) {
      await inLab(
        day,
        `const created = await command('notebook:create-new', { kernelName: 'python3' })
        await created.sessionContext.ready
        await created.context.rename('${day.project}.ipynb')
        const { kernel } = created.sessionContext.session
        await kernel.info
        window.reconnects = 0
        kernel.connectionStatusChanged.connect(() => window.reconnects++)`,
      )
      await runCell(day, `token = '${day.secret}'\nprint(token, ${JSON.stringify(day.content.markdown())})`)
      await day.sees('.jp-OutputArea-output', day.secret)
      await inLab(day, 'await panel.context.save()')
      await day.assertPrivate(`/api/contents/${day.project}.ipynb`)
    },
    async 'upload and download a data file'(day) {
      const { page } = day
      const name = `${day.content.name()}.parquet`
      const bytes = day.content.bytes(5)
      const [chooser] = await Promise.all([
        page.waitForEvent('filechooser'),
        page.click('[data-jp-item-name=uploader]'),
      ])
      const isComplete = async (response: Response): Promise<boolean> =>
        response.url().includes(name) && ((await response.json()) as { size?: number }).size === bytes.length
      await Promise.all([page.waitForResponse(isComplete), chooser.setFiles(day.file(name, bytes))])
      await page.locator('.jp-DirListing-item', { hasText: name }).click()
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        inLab(day, "command('filebrowser:download')"),
      ])
      assert(readFileSync(await download.path()).equals(bytes), 'the download differs')
    },
    async "keep the kernel's WebSocket during a long computation"(day) {
      await runCell(day, "import time\ntime.sleep(5)\nprint('still', token)")
      await day.sees('.jp-OutputArea-output', `still ${day.secret}`)
      assert.equal(await day.page.evaluate('window.reconnects'), 0)
      await inLab(day, 'await panel.context.save(); await panel.sessionContext.shutdown()')
    },
  },
}
