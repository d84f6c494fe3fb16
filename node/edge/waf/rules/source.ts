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

/** Unpacks a release archive in memory. Links and all other files are skipped. @throws MessageError */
export async function readArchive(archive: Uint8Array): Promise<RuleFiles> {
  const { extract } = await import('tar-stream')
  const byRoot = new Map<string, Map<string, string>>()
  try {
    const entries = extract()
    entries.end(gunzipSync(archive, { maxOutputLength: maxUnpackedMiB * 1024 * 1024 }))
    for await (const entry of entries) {
      const chunks: Buffer[] = []
      for await (const chunk of entry) chunks.push(chunk as Buffer)
      const [, root = '', path] = wantedEntry.exec(entry.header.name) ?? []
      if (path === undefined || entry.header.type !== 'file') continue
      byRoot.set(root, (byRoot.get(root) ?? new Map()).set(path, Buffer.concat(chunks).toString('latin1')))
    }
  } catch (error) {
    throw new MessageError(wafMessages.badArchive({ limit: maxUnpackedMiB, cause: (error as Error).message }))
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
  const groups = [/^plugins\/.*-config\.conf$/, /^plugins\/.*-before\.conf$/, /^rules\/.*\.conf$/, /^plugins\/.*-after\.conf$/]
  return groups.flatMap((group) => names.filter((name) => group.test(name)))
}
