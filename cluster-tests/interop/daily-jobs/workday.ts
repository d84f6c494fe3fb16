/** One person's use of one site: an address, a browser profile, a home directory, and content from a seed. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import type { Application } from './application.ts'
import { run, withMounts, writeInto } from './commands.ts'
import { Content } from './content.ts'
import { hostOf, siteAddress, type Front } from './front.ts'

export class Workday {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'haechi-workday-'))
  readonly host: string
  readonly page: Page
  readonly content: Content
  /** The name of the day's repository, table, page or bucket. */
  readonly project: string
  /** A word that only private content has. It is never part of a URL. */
  readonly secret: string
  /** The CA of the site's certificate, alone in its directory. */
  readonly authorityFile: string
  readonly #front: Front

  constructor(front: Front, host: string, page: Page, seed: string) {
    this.#front = front
    this.host = host
    this.page = page
    this.content = new Content(`${host} ${seed}`)
    this.project = this.content.name()
    this.secret = `private${this.content.name()}`
    this.authorityFile = this.file('authority/ca.crt', front.authority.pem)
  }

  /** Writes a file into the home directory, and returns its path. */
  file(name: string, content: string | Buffer): string {
    return writeInto(this.directory, name, content)
  }

  /** Runs a client program in the home directory. */
  run(...command: string[]): Promise<string> {
    const mounts = { '/etc/hosts': this.file('hosts', `${siteAddress} ${this.host}\n`) }
    const env = { PATH: '/usr/bin:/bin', HOME: this.directory, LANG: 'C.UTF-8' }
    return run(withMounts(mounts, command), { cwd: this.directory, env })
  }

  /** Waits until an element has this text. */
  async sees(selector: string, hasText: string): Promise<void> {
    await this.page.locator(selector, { hasText }).first().waitFor({ state: 'attached' })
  }

  /** Clicks, and waits until the next page has loaded. */
  async submit(selector: string): Promise<void> {
    await Promise.all([this.page.waitForEvent('load'), this.page.locator(selector).first().click()])
  }

  /** Asserts that an anonymous client downloads these bytes, also when the cache has them. */
  async assertPublic(path: string, bytes: Buffer): Promise<void> {
    for (const attempt of ['first', 'second']) {
      const { status, body } = await this.#front.send(this.host, { path })
      assert(body.equals(bytes), `the ${attempt} download of ${path} differs, with status ${status}`)
    }
  }

  /** Asserts that the browser gets the secret at this path, and that an anonymous client then does not. */
  async assertPrivate(path: string): Promise<void> {
    const text = await this.page.evaluate(async (url) => (await fetch(url)).text(), path)
    assert(text.includes(this.secret), `${path} lacks the private text: ${text.slice(0, 200)}`)
    await this.assertHidden(path)
  }

  /** Asserts that an anonymous client does not get the secret. Call it after an authorized client has. */
  async assertHidden(path: string): Promise<void> {
    for (const encodings of ['gzip, deflate, br, zstd', 'gzip', 'identity']) {
      const { error, body } = await this.#front.send(this.host, { path, headers: { 'accept-encoding': encodings } })
      assert.equal(error, undefined, `the anonymous request for ${path} got ${error}, which proves nothing`)
      assert(!body.includes(this.secret), `an anonymous client got the private response of ${path}`)
    }
  }
}

/** Rejects when the browser gets an error from Haechi itself, even for a request in the background. */
function nextRefusal(page: Page): Promise<never> {
  return new Promise((_resolve, reject) => {
    page.on('response', (response) => {
      const error = response.headers()['x-haechi-error']
      if (error !== undefined) reject(new Error(`${response.request().method()} ${response.url()}: ${error}`))
    })
  })
}

/** Does all jobs of an application from the address `client`. Throws at the first that fails: later ones build on it. */
export async function work(
  front: Front,
  application: Application,
  seed: string,
  client: string,
  afterJob?: (title: string) => Promise<void>,
): Promise<void> {
  const host = hostOf(application.name)
  await front.connectFrom(client)
  const page = await front.browser.newPage({ baseURL: `https://${host}`, locale: 'en-US', reducedMotion: 'reduce' })
  page.setDefaultTimeout(90_000)
  page.on('dialog', (dialog) => void dialog.accept().catch(() => {}))
  const day = new Workday(front, host, page, seed)
  const refusal = nextRefusal(page)
  try {
    for (const [title, job] of Object.entries(application.jobs)) {
      await Promise.race([refusal, job(day)]).catch(async (error: Error) => {
        const text = await page.innerText('body', { timeout: 5000 }).catch(() => '')
        const shown = text.replaceAll(/\s+/g, ' ').slice(0, 800)
        throw new Error(`The job "${title}" failed: ${error.message}\n${page.url()} shows: ${shown}`)
      })
      await afterJob?.(title)
    }
  } finally {
    await page.close()
    rmSync(day.directory, { recursive: true, force: true })
  }
}
