/** `haechi config …`: reads, validates, applies and reverts the configuration. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import type {
  ApplyResult,
  Change,
  ConfigView,
  DiffView,
  Effect,
  Plan,
  RevertPreview,
  RevisionSummary,
  ValidateResult,
} from '../../../api/contract/types.ts'
import { withoutManaged } from '../../../config/change/managed.ts'
import { planWords } from '../../../config/change/plan.ts'
import type { ConfigurationDocument, Problem } from '../../../config/schema/document.ts'
import { withoutFilledSwitches } from '../../../config/operational/slots.ts'
import { withFullSettings } from '../../../config/expansion/full-settings.ts'
import { Revision } from '../../../config/revision/revision.ts'
import { toFullYaml, toYaml } from '../../../config/yaml/yaml.ts'
import { filesHelp, filesOption, problemLines, readFiles } from '../../core/config-files.ts'
import type { FileProblem } from '../../core/config-reading.ts'
import type { Connection } from '../../core/connection.ts'
import { latestConfig } from '../../core/latest-config.ts'
import type { CommandContext, ConfigFormat } from '../../core/context.ts'
import {
  confirmationRequired,
  exit,
  Failure,
  paint,
  paintDiff,
  printable,
  table,
  type Terminal,
} from '../../core/terminal.ts'
import { parseCount } from '../../core/counts.ts'
import { localTime } from '../../core/units.ts'
import { failIfForbidden } from '../../core/forbidden.ts'
import { effectLines, removalLines } from './effects.ts'
import {
  addWatchCommands,
  addWatchOptions,
  changeQuery,
  reportChange,
  reviewQuery,
  type WatchOptions,
} from './watches.ts'
import { positiveInteger } from '../../core/arguments.ts'
import { acceptOption, checkedChange, effectsToConfirm } from '../../core/hard-effects.ts'
import { addCheckCommand } from './check.ts'
import { addExportCommand } from './export.ts'
import { basedOn, editOf } from '../../core/base-revision.ts'
import { addManagerCommands, managerHeader, managerOption, type ManagerOptions } from './managers.ts'
import { revisionToUndo } from './undo-target.ts'

interface GetOptions {
  readonly revision?: number
  readonly output: string
  readonly format?: string
  readonly full?: boolean
  readonly linearizable?: boolean
}

/** The input files, and whether they are a partial configuration. */
interface FileOptions extends ManagerOptions {
  readonly file: readonly string[]
  readonly part?: boolean
  readonly prune?: readonly string[]
}

interface PlanOptions {
  readonly dryRun?: boolean
  readonly exitCode?: boolean
  readonly yes?: boolean
}

interface ChangeOptions extends PlanOptions, WatchOptions, ManagerOptions {
  readonly comment: string
}

interface ApplyOptions extends FileOptions, ChangeOptions {
  readonly expectRevision?: number
}

const partHelp = 'the file is a partial configuration: everything else is unchanged'
const pruneHelp =
  'names that the partial configuration manages, such as shop-* or shop-a,shop-b: remove matching objects that it omits'

export function addConfigCommands(
  program: Command,
  context: CommandContext,
  formats: Readonly<Record<string, ConfigFormat>>,
): void {
  const config = program.command('config').description('the configuration document and its revisions')
  addGetCommand(config, context, formats)
  addCheckCommand(config, context)
  addFileCommands(config, context)
  addHistoryCommands(config, context)
  addRevertCommands(config, context)
  addManagerCommands(config, context)
  addWatchCommands(config, context, parseRevision)
}

function addGetCommand(
  config: Command,
  context: CommandContext,
  formats: Readonly<Record<string, ConfigFormat>>,
): void {
  const { terminal } = context
  const formatNames = ['yaml', 'json', ...Object.keys(formats)]
  const parseFormat = (text: string): string => {
    if (!formatNames.includes(text)) throw new InvalidArgumentError(`Expected one of ${formatNames.join(', ')}.`)
    return text
  }
  config
    .command('get')
    .description('print the configuration')
    .option('-r, --revision <number>', 'an earlier revision', parseRevision)
    .option('-o, --output <format>', `one of ${formatNames.join(', ')}`, parseFormat, 'yaml')
    .addOption(new Option('--format <format>', 'the same as --output').argParser(parseFormat).conflicts('output'))
    .option(
      '--full',
      'include default values, such as the checks, retries and timeouts of sites, except those that would end a drain or maintenance',
    )
    .option('--linearizable', 'read the latest revision in the cluster; fail if there is no quorum')
    .action(async (options: GetOptions, command: Command) => {
      const format = options.format ?? options.output
      const write = formats[format]
      if (write !== undefined && (options.full === true || command.optsWithGlobals().json === true))
        throw new Failure(`the format ${format} cannot be combined with --full or --json`, exit.usage)
      if (options.linearizable === true && options.revision !== undefined)
        throw new Failure('an earlier revision never changes: leave --linearizable out', exit.usage)
      const api = await context.connect(command)
      const view = await api.call<ConfigView>(
        'GET',
        options.revision === undefined
          ? `/config${options.linearizable === true ? '?consistency=linearizable' : ''}`
          : `/config/revisions/${options.revision}`,
      )
      warn(terminal, view.warnings)
      if (write !== undefined) return terminal.out(`# revision ${view.revision}\n${await write(view.document, api)}`)
      const document = options.full === true ? withFullSettings(new Revision(view.document).expansion) : view.document
      context.print(command, { ...view, document }, () =>
        format === 'json'
          ? `${JSON.stringify(withoutFilledSwitches(document), null, 2)}\n`
          : `# revision ${view.revision}\n${options.full === true ? toFullYaml(document) : toYaml(document, { omitDefaults: true })}`,
      )
    })
}

function addFileCommands(config: Command, context: CommandContext): void {
  const applyCommand = config
    .command('apply')
    .description('show the changes, then apply the configuration from files')
    .addOption(filesOption().makeOptionMandatory())
    .option('--part', partHelp)
    .option('--prune <names>', pruneHelp, parseNames)
    .option('-m, --comment <text>', 'comment stored with the revision', '')
    .option('--expect-revision <number>', 'refuse unless this is the current revision', parseRevision)
    .option('--dry-run', 'show what would change, and change nothing')
    .option('--exit-code', `with --dry-run: exit with ${exit.different} if something would change`)
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(acceptOption())
    .action((options: ApplyOptions, command: Command) => apply(options, command, context))
  addWatchOptions(applyCommand.addOption(managerOption()))
  addExportCommand(config, context, parseRevision)
}

function addHistoryCommands(config: Command, context: CommandContext): void {
  const { terminal } = context
  config
    .command('diff')
    .description('show the changes in a revision, between two revisions, or between the current revision and a file')
    .argument('[from]', 'older revision', parseRevision)
    .argument('[to]', 'newer revision', parseRevision)
    .addOption(filesOption(`compare the current revision with the result of applying this file (${filesHelp})`))
    .option('--part', partHelp)
    .option('--prune <names>', pruneHelp, parseNames)
    .option('--exit-code', `exit with ${exit.different} if there is a difference`)
    .addOption(managerOption())
    .action(
      async (
        from: number | undefined,
        to: number | undefined,
        options: Partial<FileOptions> & { exitCode?: boolean },
        command: Command,
      ) => {
        const { file } = options
        if (file !== undefined && from !== undefined)
          throw new Failure('--file compares with the current revision: leave the numbers out', exit.usage)
        const api = await context.connect(command)
        const view =
          file === undefined ? await revisionDiff(api, from, to) : await fileDiff(api, { ...options, file }, terminal)
        context.print(command, view, () => diffText(terminal, view))
        if (options.exitCode === true && view.changes.length > 0) throw new Failure('', exit.different)
      },
    )

  config
    .command('history')
    .description('revisions, newest first')
    .option('-n, --limit <count>', 'revisions to show', parseCount, 20)
    .action(async ({ limit }: { limit: number }, command: Command) => {
      const revisions = await context.call<RevisionSummary[]>(command, 'GET', `/config/revisions?limit=${limit}`)
      context.print(command, revisions, () =>
        table(
          terminal,
          ['>REVISION', 'WHEN', 'AUTHOR', 'FROM', 'CHANGES', 'COMMENT'],
          revisions.map((item) => [
            String(item.revision),
            localTime(item.atEpochMs),
            item.manager === undefined ? item.author : `${item.author} (${item.manager})`,
            item.from,
            summaryText(item),
            printable(item.comment.replaceAll('\n', ' ')),
          ]),
        ),
      )
    })
}

function addRevertCommands(config: Command, context: CommandContext): void {
  config
    .command('rollback')
    .description('apply an earlier revision as a new revision')
    .argument('<revision>', 'the revision to go back to', parseRevision)
    .option('-m, --comment <text>', 'comment stored with the revision', '')
    .option('--dry-run', 'show what would change, and change nothing')
    .option('--exit-code', `with --dry-run: exit with ${exit.different} if something would change`)
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(acceptOption())
    .action(async (revision: number, options: PlanOptions & { readonly comment: string }, command: Command) => {
      const api = await context.connect(command)
      const current = await latestConfig(api, options)
      const target = await api.call<ConfigView>('GET', `/config/revisions/${revision}`)
      const next = await compare(api, current, withoutManaged(target.document), {
        ...basedOn(current.revision),
        'haechi-intent': 'rollback',
      })
      const consent = await confirmChange(
        current,
        next,
        `Roll back to revision ${revision}?`,
        options,
        command,
        context,
      )
      if (consent === undefined) return
      const result = await checkedChange({ api, ...consent }, 'POST', '/config/rollback', {
        body: { toRevision: revision, comment: options.comment },
        headers: basedOn(current.revision),
      })
      context.print(command, result, () => resultText(result))
    })

  const undoCommand = config
    .command('undo')
    .alias('revert')
    .description('revert one revision, and keep the later ones')
    .argument(
      '[revision]',
      'default: the newest by a person or by your own API token, or by --manager; it stops at an automatic rollback',
      parseRevision,
    )
    .option('-m, --comment <text>', 'comment stored with the revision', '')
    .option('--dry-run', 'show what would change, and change nothing')
    .option('--exit-code', `with --dry-run: exit with ${exit.different} if something would change`)
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(acceptOption())
    .action((revision: number | undefined, options: ChangeOptions, command: Command) =>
      undo(revision, options, command, context),
    )
  addWatchOptions(undoCommand.addOption(managerOption()))
}

async function undo(
  named: number | undefined,
  options: ChangeOptions,
  command: Command,
  context: CommandContext,
): Promise<void> {
  const api = await context.connect(command)
  const query = await changeQuery(api, options)
  const current = await latestConfig(api, options)
  const revision = named ?? (await revisionToUndo(api, current, options, context.terminal))
  const path = `/config/revisions/${revision}/revert`
  const preview = await api.call<RevertPreview>('GET', path)
  if (named === undefined && preview.changes.length === 0)
    throw new Failure(
      `reverting revision ${revision} would change nothing`,
      exit.error,
      'Name a revision from: haechi config history',
    )
  const headers = { ...editOf(preview.revision), ...managerHeader(options) }
  const next = await compare(api, current, preview.document, { ...headers, 'haechi-intent': 'revert' })
  const consent = await confirmChange(current, next, `Revert revision ${revision}?`, options, command, context)
  if (consent === undefined) return
  const result = await checkedChange(
    { api, ...consent },
    'POST',
    `${path}?${query}${reviewQuery(options, next.replay)}`,
    { headers },
  )
  await reportChange(api, result, resultText(result), options, command, context)
}

async function apply(options: ApplyOptions, command: Command, context: CommandContext): Promise<void> {
  const { terminal } = context
  const api = await context.connect(command)
  const query = await changeQuery(api, options)
  const { current, document, headers, next } = await previewFiles(api, options, terminal)
  if (options.expectRevision !== undefined && options.expectRevision !== current.revision) {
    throw new Failure(
      `the current revision is ${current.revision}, not ${options.expectRevision}; nothing was changed`,
      exit.conflict,
      'See what has changed: haechi config history',
    )
  }
  const consent = await confirmChange(current, next, 'Apply this?', options, command, context)
  if (consent === undefined) return
  const { 'haechi-base-revision': _base, ...unbased } = headers
  const applied = await checkedChange(
    { api, ...consent },
    'PUT',
    `/config?${query}${reviewQuery(options, next.replay)}`,
    {
      body: document,
      headers: options.expectRevision === undefined ? headers : { ...unbased, 'if-match': `"${current.revision}"` },
    },
  )
  await reportChange(api, applied, resultText(applied), options, command, context)
}

/** Shows the changes of a document that a command has derived from `current`, asks, and applies it. */
export async function applyDocument(
  api: Connection,
  current: ConfigView,
  document: ConfigurationDocument,
  options: PlanOptions & { readonly comment: string },
  command: Command,
  context: CommandContext,
): Promise<void> {
  const query = `comment=${encodeURIComponent(options.comment)}`
  const headers = basedOn(current.revision)
  const next = await compare(api, current, document, headers)
  const consent = await confirmChange(current, next, 'Apply this?', options, command, context)
  if (consent === undefined) return
  const applied = await checkedChange({ api, ...consent }, 'PUT', `/config?${query}`, { body: document, headers })
  context.print(command, applied, resultText)
}

interface Preview {
  readonly changes: readonly Change[]
  readonly plan: Plan
  /** The effects on current traffic. */
  readonly effects: readonly Effect[]
  readonly replay: ValidateResult['replay']
  readonly warnings: readonly FileProblem[]
  /** Why the caller may not make the change. */
  readonly forbidden: string | undefined
}

/** Reads the document from the files, and compares it with the active configuration. */
async function previewFiles(
  api: Connection,
  options: FileOptions & Pick<PlanOptions, 'dryRun'>,
  terminal: Terminal,
): Promise<{
  readonly current: ConfigView
  readonly document: object
  readonly headers: Record<string, string>
  readonly next: Preview
}> {
  const { file, part, prune } = options
  if (prune !== undefined && part !== true)
    throw new Failure('--prune requires --part; a complete file already removes everything that it omits', exit.usage)
  const current = await latestConfig(api, options)
  const base = part === true ? { document: current.document, prune: prune ?? [] } : undefined
  const read = await readFiles(file, terminal, { base, isSchemaOnly: true })
  if (!read.ok) throw invalid(read.problems)
  const headers = {
    ...basedOn(current.revision, part !== true),
    ...managerHeader(options),
    ...(part === true && { 'haechi-part': read.isAddition ? 'add' : 'replace' }),
  }
  const document = read.bodyFor(current.document)
  try {
    const next = await compare(api, current, document, headers, (problems) => read.locate(problems))
    return { current, document, headers, next }
  } catch (error) {
    // The node knows the fields only in their complete form, and not as the files spell them.
    const problems = read.checkRules()
    throw problems.length > 0 ? invalid(problems) : error
  }
}

/** Validates on the cluster, because only it can check certificates and node versions, and compare secrets. */
async function compare(
  api: Connection,
  current: ConfigView,
  document: object,
  headers: Record<string, string>,
  locate: (problems: readonly Problem[]) => readonly FileProblem[] = (problems) => problems,
): Promise<Preview> {
  const {
    valid,
    problems,
    changes,
    plan,
    effects = [],
    replay,
    warnings = [],
    forbidden,
  } = await api.call<ValidateResult>('POST', '/config/validate?plan=true', { body: document, headers })
  if (!valid) throw invalid(locate(problems))
  return { changes, effects, replay, warnings: locate(warnings), plan: plan!, forbidden }
}

function warn(terminal: Terminal, warnings: readonly FileProblem[] = []): void {
  for (const warning of warnings) terminal.err(`warning: ${problemLines([warning])}\n`)
}

function invalid(problems: readonly FileProblem[]): Failure {
  return new Failure(`${problemLines(problems)}\nNothing was changed.`)
}

interface Consent {
  readonly command: Command
  readonly terminal: Terminal
  /** The ids of the hard effects that the person has confirmed. */
  readonly confirmed: readonly string[]
}

/** Shows what would change and asks for confirmation. Undefined for a dry run, or if nothing would change. */
async function confirmChange(
  { revision }: ConfigView,
  { changes, plan, effects, replay, warnings, forbidden }: Preview,
  question: string,
  options: PlanOptions,
  command: Command,
  { terminal, print }: CommandContext,
): Promise<Consent | undefined> {
  const json = command.optsWithGlobals().json === true
  warn(terminal, warnings)
  if (changes.length === 0) {
    print(
      command,
      { revision, changed: false, changes: [] },
      () => `Nothing to change: revision ${revision} is the same.\n`,
    )
    return undefined
  }
  failIfForbidden(forbidden)
  if (!json)
    terminal.out(
      removalLines(terminal, effects) +
        changeText(terminal, changes, plan.unified, plan) +
        effectLines(terminal, effects, replay, options.dryRun),
    )
  if (json && options.dryRun === true)
    terminal.out(`${JSON.stringify({ revision, changed: false, changes, plan, effects, replay }, null, 2)}\n`)
  const consent = { command, terminal, confirmed: effectsToConfirm({ command, terminal }, effects) }
  if (options.dryRun === true) {
    if (options.exitCode === true) throw new Failure('', exit.different)
    return undefined
  }
  if (options.yes === true) return consent
  if (!terminal.interactive || json)
    throw confirmationRequired('Add --yes to apply without a prompt, or --dry-run to preview.')
  if (await terminal.askConfirm(question)) return consent
  throw new Failure('nothing was changed')
}

async function revisionDiff(api: Connection, from: number | undefined, to: number | undefined): Promise<DiffView> {
  const { revision } = await api.call<ConfigView>('GET', '/config')
  if (from === undefined) return api.call('GET', `/config/revisions/${revision}/diff`)
  return api.call('GET', `/config/revisions/${to ?? revision}/diff?against=${from}`)
}

async function fileDiff(
  api: Connection,
  options: FileOptions,
  terminal: Terminal,
): Promise<DiffView & Partial<Preview>> {
  const { current, next } = await previewFiles(api, { ...options, dryRun: true }, terminal)
  return {
    from: current.revision,
    to: current.revision + 1,
    changes: next.changes,
    unified: next.plan.unified,
    plan: next.plan,
    effects: next.effects,
    replay: next.replay,
  }
}

function changeText(terminal: Terminal, changes: readonly Change[], unified: string, plan?: Plan): string {
  const counts = plan === undefined ? '' : `Plan: ${planWords(plan)}.\n`
  return `${paintDiff(terminal, unified)}\n${changeLines(terminal, changes)}\n${counts}`
}

/** One line for each change. */
export function changeLines(terminal: Terminal, changes: readonly Pick<Change, 'kind' | 'text'>[]): string {
  return changes
    .map((change) => {
      const sign = change.kind === 'added' ? '+' : change.kind === 'removed' ? '-' : '~'
      const colour = change.kind === 'added' ? 'green' : change.kind === 'removed' ? 'red' : 'yellow'
      return `  ${paint(terminal, colour, sign)} ${printable(change.text)}\n`
    })
    .join('')
}

function diffText(terminal: Terminal, view: DiffView & Partial<Preview>): string {
  if (view.changes.length === 0) return 'No difference.\n'
  return (
    removalLines(terminal, view.effects) +
    changeText(terminal, view.changes, view.unified, view.plan) +
    effectLines(terminal, view.effects, view.replay, true)
  )
}

function resultText(result: ApplyResult): string {
  if (!result.changed) return `Nothing to change: revision ${result.revision} is the same.\n`
  return `Revision ${result.revision} is committed (${result.changes.length} ${result.changes.length === 1 ? 'change' : 'changes'}).\n`
}

function summaryText(item: RevisionSummary): string {
  if (item.rolledBackTo !== null) return `back to ${item.rolledBackTo}`
  const [first = '-', ...rest] = item.summary
  return printable(rest.length === 0 ? first : `${first} (+${rest.length})`)
}

const parseRevision = positiveInteger(Infinity, 'a revision number')

function parseNames(text: string): readonly string[] {
  const names = text.split(',').filter((name) => name !== '')
  const invalidName = names.find((name) => !/^[a-z0-9-]*\*?$/.test(name))
  if (invalidName !== undefined || names.length === 0)
    throw new InvalidArgumentError(
      'Expected names separated by commas, such as shop-a,shop-b; shop-* matches a prefix (put it in quotation marks).',
    )
  return names
}
