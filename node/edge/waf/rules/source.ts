/** The files of a rule set, from an uploaded archive or from the distribution's package. Text is latin1, to keep its bytes. */
import { readdirSync, readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { wafMessages } from '../../../../messages/en/filters/waf.ts'
import { MessageError } from '../../../../messages/message.ts'

/** By path from the root of the rule set, such as `rules/unix-shell.data`. */
export type RuleFiles = ReadonlyMap<string, string>

export const setupFile = 'crs-setup.conf'
export const installedRules = '/usr/share/modsecurity-crs/rules'
const installedSetup = '/etc/modsecurity/crs/crs-setup.conf'

const maxUnpackedMiB = 64
/** The first group is the archive's top folder, if it has one. */
const wantedEntry = /^(?:\.\/)?([^/]+\/)??(crs-setup\.conf(?:\.example)?|(?:rules|plugins)\/[\w.-]+)$/

/** @throws MessageError */
export function readInstalled(): RuleFiles {
  try {
    const files = new Map([[setupFile, readFileSync(installedSetup, 'latin1')]])
    for (const name of readdirSync(installedRules))
      if (/\.(?:conf|data)$/.test(name)) files.set(`rules/${name}`, readFileSync(`${installedRules}/${name}`, 'latin1'))
    return files
  } catch (error) {
    throw new MessageError(wafMessages.rulesMissing({ cause: (error as Error).message }))
  }
}

/** An archive is a whole rule set. A text file has rules that run before those of the installed one. @throws MessageError */
export async function readUpload(upload: Uint8Array): Promise<RuleFiles> {
  let plain = Buffer.from(upload.buffer, upload.byteOffset, upload.length)
  try {
    if (plain[0] === 0x1f && plain[1] === 0x8b) plain = gunzipSync(plain, { maxOutputLength: maxUnpackedMiB * 2 ** 20 })
  } catch (error) {
    throw badArchive(error)
  }
  if (plain.includes(0)) return readArchive(plain)
  return new Map(readInstalled()).set('plugins/upload-before.conf', plain.toString('latin1'))
}

const badArchive = (error: unknown): MessageError =>
  new MessageError(wafMessages.badArchive({ limit: maxUnpackedMiB, cause: (error as Error).message }))

/** Links and all other files are skipped. */
async function readArchive(archive: Buffer): Promise<RuleFiles> {
  const { extract } = await import('tar-stream')
  const byRoot = new Map<string, Map<string, string>>()
  try {
    const entries = extract()
    entries.end(archive)
    for await (const entry of entries) {
      const chunks: Buffer[] = []
      for await (const chunk of entry) chunks.push(chunk as Buffer)
      const [, root = '', path] = wantedEntry.exec(entry.header.name) ?? []
      if (path === undefined || entry.header.type !== 'file') continue
      byRoot.set(root, (byRoot.get(root) ?? new Map()).set(path, Buffer.concat(chunks).toString('latin1')))
    }
  } catch (error) {
    throw badArchive(error)
  }
  for (const files of byRoot.values()) {
    const setup = files.get(setupFile) ?? files.get(`${setupFile}.example`)
    if (setup !== undefined && ruleFileNames(files).some((name) => name.startsWith('rules/')))
      return files.set(setupFile, setup)
  }
  throw new MessageError(wafMessages.notRuleSet())
}

/** The files that follow the setup file, in the order in which the Core Rule Set includes them. */
export function ruleFileNames(files: RuleFiles): string[] {
  const names = [...files.keys()].sort()
  const groups = [
    /^plugins\/.*-config\.conf$/,
    /^plugins\/.*-before\.conf$/,
    /^rules\/.*\.conf$/,
    /^plugins\/.*-after\.conf$/,
  ]
  return groups.flatMap((group) => names.filter((name) => group.test(name)))
}
