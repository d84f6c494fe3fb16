/** `haechi config export`. Applying its output changes nothing. */
import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import type { ConfigView } from '../../../api/contract/types.ts'
import { withoutManaged } from '../../../config/change/managed.ts'
import { secretsOfFile, updateYaml, type YamlUpdate } from '../../../config/export/update.ts'
import { declaredDocument } from '../../../config/operational/states.ts'
import type { ReadReference } from '../../../config/yaml/references.ts'
import { toYaml } from '../../../config/yaml/yaml.ts'
import { fileBytes, problemLines, textOf } from '../../core/config-files.ts'
import { referenceReaders } from '../../core/config-sources.ts'
import type { CommandContext } from '../../core/context.ts'
import { writeOutput } from '../../core/output-file.ts'
import { exit, Failure, printable } from '../../core/terminal.ts'
import { compareSecrets } from './unchanged-secrets.ts'

interface ExportOptions {
  readonly part?: boolean
  readonly revision?: number
}

export function addExportCommand(
  config: Command,
  context: CommandContext,
  parseRevision: (text: string) => number,
): void {
  config
    .command('export')
    .description('export the configuration for version control; in an existing file, changes only what differs')
    .argument('[file]', 'YAML; default: standard output')
    .option('--part', 'update only the objects that the file already contains')
    .option('-r, --revision <number>', 'an earlier revision', parseRevision)
    .action((file: string | undefined, options: ExportOptions, command: Command) =>
      exportTo(file === '-' ? undefined : file, options, command, context),
    )
}

async function exportTo(
  file: string | undefined,
  { part, revision }: ExportOptions,
  command: Command,
  context: CommandContext,
): Promise<void> {
  const { terminal } = context
  const exists = file !== undefined && existsSync(resolve(terminal.cwd, file))
  if (file?.endsWith('/') || (exists && statSync(resolve(terminal.cwd, file)).isDirectory()))
    throw new Failure(
      `${file} is a directory; nothing was written`,
      exit.usage,
      'Name one file. To update a configuration that is split into several files, export to each with --part.',
    )
  if (part === true && !exists) throw new Failure('--part updates an existing file: name the file', exit.usage)
  const view = await context.call<ConfigView>(
    command,
    'GET',
    revision === undefined ? '/config' : `/config/revisions/${revision}`,
  )
  const document = withoutManaged(declaredDocument(view.document))
  if (file === undefined) return terminal.out(toYaml(document, { omitDefaults: true }))
  const bytes = exists ? await fileBytes(file, terminal) : new Uint8Array()
  const before = textOf(file, bytes)
  let update: YamlUpdate
  if (before.trim() === '') update = { ok: true, text: toYaml(document, { omitDefaults: true }) }
  else {
    const readReference = remembering(referenceReaders(terminal)({ file, bytes }))
    const active = revision === undefined ? view : await context.call<ConfigView>(command, 'GET', '/config')
    const { sealedOf, uncompared } = await compareSecrets(
      await context.connect(command),
      secretsOfFile(before, readReference),
      active,
    )
    for (const field of uncompared)
      terminal.err(`warning: ${printable(`${file}: ${field}`)}: stays as it is, because your role cannot compare it\n`)
    update = updateYaml(before, document, { isPart: part === true, readReference, sealedOf })
  }
  if (!update.ok) {
    throw new Failure(
      `${problemLines(update.problems.map((problem) => ({ ...problem, file })))}\nNothing was written.`,
      exit.error,
      'Fix the file, or export to a new one.',
    )
  }
  const changed = update.text !== before
  if (changed) writeOutput(file, update.text, terminal)
  for (const reference of new Set(update.replaced?.map(String)))
    terminal.err(
      `warning: ${printable(`${file}: ${reference}`)} had another value, and was replaced by the cluster's\n`,
    )
  context.print(
    command,
    { file, revision: view.revision, changed },
    () => `${file} ${changed ? 'now matches' : 'already matches'} revision ${view.revision}.\n`,
  )
}

/** An update reads its file several times, and each reference must count only once against the limit of their size. */
function remembering(read: ReadReference): ReadReference {
  const results = new Map<string, ReturnType<ReadReference>>()
  return (reference) => results.getOrInsertComputed(String(reference), () => read(reference))
}
