/** Rewrites an uploaded site so that its names are UTF-8 and its index file is at the root. */
import { inSlices } from '../../../base/slices/slices.ts'
import { mapSteps } from '../../../base/slices/steps.ts'
import { decodeNames, isMacMetadata, withNames } from '../../../services/archives/names.ts'
import { readTar, writeTar, type ArchiveEntry } from '../../../services/archives/tar.ts'
import type { UnpackOptions } from '../../../services/file-kind.ts'
import { pathOf } from './archive.ts'

const buildFolders: ReadonlySet<string> = new Set(['/dist', '/build', '/out', '/_site'])
const note = /^\/(readme|licen[cs]e|copying|notice|changelog)([_-][\w-]+)?((\.\w+)?\.(md|txt|rst))?$/i

/** Returns `tar` itself if it needs no change. Throws `MessageError`. */
export async function prepareSite(tar: Buffer, options: UnpackOptions): Promise<Buffer> {
  const raw = await readTar(tar)
  const decoded = await decodeNames(raw, options.encoding).catch((error: unknown) => {
    if (options.isInService) return withNames(raw, String)
    throw error
  })
  const entries = decoded.filter((entry) => !isMacMetadata(entry))
  const folder = await topFolderOf(entries, options.skipsNotes)
  if (folder === undefined || (await mayBeInUrls(folder, options)))
    return decoded.every(({ name }, at) => name === String(raw[at]!.name)) ? tar : writeTar(entries)
  const below = (name: string): string => name && `.${pathOf(name).slice(folder.length)}`
  const move = (entry: ArchiveEntry): ArchiveEntry => ({
    ...entry,
    name: below(entry.name),
    linkname: entry.type === 'link' ? below(entry.linkname) : '',
  })
  const inside = entries.filter(({ name }) => isIn(folder, pathOf(name)))
  return writeTar(await inSlices(mapSteps(inside, move)))
}

/**
 * The folder that holds everything, with an index file. `tar -C DIR .` lists the root itself, and so has none.
 * @param skipsNotes files such as a README may be beside the folder
 */
async function topFolderOf(entries: readonly ArchiveEntry[], skipsNotes = false): Promise<string | undefined> {
  const paths = await inSlices(mapSteps(entries, ({ name }) => pathOf(name)))
  const index = paths.find((path) => /^\/[^/.][^/]*\/index\.html?$/.test(path))
  const folder = index?.slice(0, index.lastIndexOf('/'))
  return paths.every((path) => isIn(folder, path) || (skipsNotes && note.test(path))) ? folder : undefined
}

const isIn = (folder: string | undefined, path: string): boolean => `${path}/`.startsWith(`${folder}/`)

/**
 * Routes and guards may name a folder that is already served. An upload is never stored with its top folder, unless
 * an earlier release has stored the site that way. So no upload changes how the next one is read.
 */
async function mayBeInUrls(folder: string, { isInService, readPrevious }: UnpackOptions): Promise<boolean> {
  if (isInService) return !buildFolders.has(folder)
  if (readPrevious === undefined) return false
  const previous = withNames(await readTar(await readPrevious()), String).filter((entry) => !isMacMetadata(entry))
  return (await topFolderOf(previous, true)) === folder
}
