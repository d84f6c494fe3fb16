/** `haechi config export`. Applying its output changes nothing. */
import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import type { ConfigView } from '../../../api/contract/types.ts'
import { withoutManaged } from '../../../config/change/managed.ts'
import { updateYaml } from '../../../config/change/yaml-update.ts'
import { declaredDocument } from '../../../config/operational/states.ts'
import { toYaml } from '../../../config/yaml/yaml.ts'
import { fileBytes, problemLines, textOf } from '../../core/config-files.ts'
import type { CommandContext } from '../../core/context.ts'
import { writeOutput } from '../../core/output-file.ts'
import { exit, Failure } from '../../core/terminal.ts'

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
    .description('export the configuration for version control; preserves the comments and order of an existing file')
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
  const before = exists ? textOf(file, await fileBytes(file, terminal)) : ''
  const update =
    before.trim() === ''
      ? { ok: true as const, text: toYaml(document, { omitDefaults: true }) }
      : updateYaml(before, document, part === true)
  if (!update.ok) {
    const hasReferences = update.problems.some(({ messageCoded }) => messageCoded?.code === 'config.yamlReference')
    if (hasReferences)
      throw new Failure(
        `${file} has !env or !file, which an export would replace with this cluster's values; nothing was written`,
        exit.error,
        `Export to a new file, or see what differs: haechi config diff -f ${file}`,
      )
    throw new Failure(
      `${problemLines(update.problems.map((problem) => ({ ...problem, file })))}\nNothing was written.`,
      exit.error,
      'Fix the file, or export to a new one.',
    )
  }
  const changed = update.text !== before
  if (changed) writeOutput(file, update.text, terminal)
  context.print(
    command,
    { file, revision: view.revision, changed },
    () => `${file} ${changed ? 'now matches' : 'already matches'} revision ${view.revision}.\n`,
  )
}
