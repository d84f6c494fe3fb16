/** For tests: whether the WAF's packages are installed, and rule set archives. */
import { existsSync, globSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import test, { type ExecutionContext } from 'ava'
import { pack } from 'tar-stream'
import { installedRules } from './rules/source.ts'

export const hasWaf = existsSync(installedRules) && globSync('/usr/lib/*/libmodsecurity.so.3').length > 0

export const whyNoWaf = hasWaf ? '' : 'needs libmodsecurity3, modsecurity-crs'

/** Declares a serial test, or skips it with the reason. */
export function wafTest(title: string, run: (t: ExecutionContext) => Promise<void>): void {
  if (hasWaf) test.serial(title, run)
  else test.serial.skip(`${title} (${whyNoWaf})`, run)
}

/** A tar.gz like a release: `files` and a setup file below one top folder. `links`: symbolic links by name. */
export async function ruleSetArchive(
  files: Record<string, string>,
  links: Record<string, string> = {},
): Promise<Buffer> {
  const tar = pack()
  for (const [name, text] of Object.entries({ 'crs-setup.conf.example': '', ...files }))
    tar.entry({ name: `rule-set-1.0/${name}` }, text)
  for (const [name, linkname] of Object.entries(links))
    tar.entry({ name: `rule-set-1.0/${name}`, type: 'symlink', linkname })
  tar.finalize()
  return gzipSync(await buffer(tar))
}
