/** Reads the configuration of `haechi run`. Large files are parsed in a thread, so that a reload delays no health check. */
import { readApart } from '../api/core/document.ts'
import { inSlices } from '../base/slices/slices.ts'
import { parseSharing } from '../config/parts.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { loopSteps, redirectLoops } from '../changes/redirect-loops/loops.ts'
import { standaloneErrors } from '../config/submission/submission.ts'
import { frozen } from '../config/values/frozen.ts'
import { unknownFiles } from '../services/files/references.ts'
import type { FileDescription } from '../state/files.ts'
import { problemLines } from './core/config-files.ts'
import { type FileProblem, readSources } from './core/config-reading.ts'
import { type Source, sourcesOf } from './core/config-sources.ts'
import { Failure } from './core/terminal.ts'
import { Revision } from '../config/revision/revision.ts'

/** The result of `run-config-worker.ts`. A document crosses threads as JSON text, which is faster than cloning it. */
export type ThreadReading = { readonly text: string } | { readonly problems: readonly FileProblem[] }

/** Less is parsed on the main thread, which is faster than starting a thread. */
const maxInlineBytes = 32 * 1024
const worker = new URL('./run-config-worker.ts', import.meta.url)

/** The result shares its unchanged parts with `active`. */
export async function readConfiguration(
  paths: readonly string[],
  files?: readonly FileDescription[],
  active?: Revision,
): Promise<{ readonly revision: Revision } | { readonly error: string }> {
  let sources: Source[]
  try {
    sources = sourcesOf(paths, process.cwd())
  } catch (error) {
    if (error instanceof Failure) return { error: error.message }
    throw error
  }
  const errorOf = (problems: readonly FileProblem[]) => ({
    error: problemLines(problems.map((problem) => ({ file: paths.join(', '), ...problem }))),
  })
  const isSmall = sources.reduce((sum, { bytes }) => sum + bytes.length, 0) <= maxInlineBytes
  const inline = isSmall ? readSources(sources, { cwd: process.cwd(), env: process.env }) : undefined
  if (inline?.ok === false) return errorOf(inline.problems)
  const read = inline
    ? { text: JSON.stringify(inline.document) }
    : await readApart<ThreadReading>(worker, sources, (message) => ({ problems: [{ field: '', message }] }))
  if ('problems' in read) return errorOf(read.problems)
  const value: unknown =
    active === undefined ? JSON.parse(read.text) : await inSlices(parseSharing(read.text, active.stored))
  const document = frozen(value as ConfigurationDocument)
  const revision = active?.next(document) ?? new Revision(document)
  await inSlices(revision.expand())
  await inSlices(loopSteps(revision))
  const problems = [
    ...standaloneErrors(revision),
    ...redirectLoops(revision),
    ...(files === undefined ? [] : unknownFiles(revision, files)),
  ]
  return problems.length === 0 ? { revision } : errorOf(inline?.locate(problems) ?? problems)
}
