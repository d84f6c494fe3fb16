/** A rule set's files, from an uploaded archive or the distribution's package. Text is latin1, to keep its bytes. */
import { readdirSync, readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { wafMessages } from '../../messages/en.ts'
import { MessageError } from '../../../../../messages/message.ts'
import { decodeText } from '../../../../config/values/text.ts'

/** By path from the root of the rule set, such as `rules/unix-shell.data`. */
export type RuleFiles = ReadonlyMap<string, string>

export const setupFile = 'crs-setup.conf'
/** The path of an uploaded text file, which runs before the installed rules. */
export const uploadedFile = 'plugins/upload-before.conf'
export const installedRules = '/usr/share/modsecurity-crs/rules'
const installedSetup = '/etc/modsecurity/crs/crs-setup.conf'

const maxUnpackedMiB = 64
/** The first group is the archive's top folder, if it has one. */
const wantedEntry = /^(?:\.\/)?([^/]+\/)??(crs-setup\.conf(?:\.example)?|(?:rules|plugins)\/[\w.-]+)$/

/** Converts a file with a byte order mark to UTF-8 without one. Other files, and undecodable ones, are unchanged. */
export function withoutByteOrderMark(bytes: Buffer): Buffer {
  const decoded = getBOMEncoding(bytes) === null ? undefined : decodeText(bytes)
  return decoded?.ok === true ? Buffer.from(decoded.text) : bytes
}

/** The library would take a CR for part of a data file's phrase, and joined files have byte order marks within. */
const textOf = (bytes: Buffer): string =>
  withoutByteOrderMark(bytes)
    .toString('latin1')
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/^\xef\xbb\xbf/gm, '')

/** @throws MessageError */
export function readInstalled(): RuleFiles {
  try {
    const files = new Map([[setupFile, textOf(readFileSync(installedSetup))]])
    for (const name of readdirSync(installedRules))
      if (/\.(?:conf|data)$/.test(name)) files.set(`rules/${name}`, textOf(readFileSync(`${installedRules}/${name}`)))
    return files
  } catch (error) {
    throw new MessageError(wafMessages.rulesMissing({ cause: (error as Error).message }))
  }
}

/** An archive is a whole rule set. A text file's rules run before the installed set's. @throws MessageError */
export async function readUpload(upload: Uint8Array): Promise<RuleFiles> {
  let plain = Buffer.from(upload.buffer, upload.byteOffset, upload.length)
  try {
    if (plain[0] === 0x1f && plain[1] === 0x8b) plain = gunzipSync(plain, { maxOutputLength: maxUnpackedMiB * 2 ** 20 })
  } catch (error) {
    throw badArchive(error)
  }
  if (withoutByteOrderMark(plain).includes(0)) return readArchive(plain)
  return new Map(readInstalled()).set(uploadedFile, textOf(plain))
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
      byRoot.set(root, (byRoot.get(root) ?? new Map()).set(path, textOf(Buffer.concat(chunks))))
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
