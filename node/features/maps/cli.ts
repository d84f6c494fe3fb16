/** `haechi map …`: reads and changes maps. */
import { Option, type Command } from 'commander'
import { fileBytes, problemLines } from '../../cli/core/config-files.ts'
import type { CommandContext } from '../../cli/core/context.ts'
import { Failure, table } from '../../cli/core/terminal.ts'
import type { MapLookupView, MapsView, MapView } from './api-schemas.ts'
import { mapText } from './cli-text.ts'
import { keyOf, kindOf, kinds, type EntryKind } from './entries.ts'
import { readMapFile } from './map-file.ts'
import type { MapEntry, NamedMap } from './schema.ts'
import { checkedChange, withEffectOptions } from '../../cli/core/hard-effects.ts'
import { basedOn } from '../../cli/core/base-revision.ts'

interface EntryOptions {
  readonly match: EntryKind
  readonly comment: string
}
type LoadOptions = EntryOptions &
  Pick<NamedMap, 'key' | 'default' | 'ignoreCase' | 'order'> & { readonly header?: boolean; readonly encoding?: string }

/** The options of `map load` that are fields of the map. */
const settingOptions: ReadonlySet<string> = new Set(['key', 'default', 'ignoreCase', 'order'])

/** A busy node validates a large map slowly, and a retry would conflict with the first attempt. */
const changeTimeoutMs = 120_000

const pathOf = (name: string): string => `/maps/${encodeURIComponent(name)}`
const matchOption = (exception = 'a map of networks keeps that type'): Option =>
  new Option('--match <kind>', `how the keys match; without it, ${exception}`).choices(kinds).default('exact')
const givenMatch = (command: Command): EntryKind | undefined =>
  command.getOptionValueSource('match') === 'default' ? undefined : command.opts<EntryOptions>().match
const entriesPerPage = 5000

/** Reads about `limit` of a map's present entries. */
type EntryReader = (limit: number) => Promise<MapEntry[]>

/** Uses `network` if all present entries do, because a CIDR key would never match as exact text. */
async function impliedKind(read: EntryReader): Promise<EntryKind> {
  const entries = await read(entriesPerPage)
  return entries.length > 0 && entries.every(({ network }) => network !== undefined) ? 'network' : 'exact'
}

export function addMapCommands(program: Command, context: CommandContext): void {
  const map = program.command('map').description('lookup tables for variables, pools and scripts')
  addReads(map, context)
  addChanges(map, context)
}

function addReads(map: Command, context: CommandContext): void {
  const get = async <View>(command: Command, path: string): Promise<View> => context.call<View>(command, 'GET', path)

  map
    .command('list')
    .description('list the maps')
    .action(async (_options: unknown, command: Command) => {
      const { maps } = await get<MapsView>(command, '/maps')
      const rows = maps.map((one) => [one.name, String(one.size), one.key ?? '-', one.default ?? '-'])
      context.print(command, maps, () =>
        maps.length === 0
          ? 'There are no maps. Add one with haechi map load NAME FILE.\n'
          : table(context.terminal, ['NAME', '>ENTRIES', 'KEY', 'DEFAULT'], rows),
      )
    })

  map
    .command('show')
    .description('list the entries of a map')
    .argument('<name>')
    .option('--search <text>', 'only entries with this text in the key or the value')
    .option('--offset <count>', 'entries to skip', '0')
    .option('--limit <count>', 'entries to show, at most 5000', '100')
    .action(
      async (
        name: string,
        { search = '', offset, limit }: { search?: string; offset: string; limit: string },
        command: Command,
      ) => {
        const view = await get<MapView>(command, `${pathOf(name)}?${new URLSearchParams({ search, offset, limit })}`)
        const rows = view.entries.map((entry) => [kindOf(entry)!, keyOf(entry), entry.value])
        context.print(
          command,
          view,
          () => `${table(context.terminal, ['MATCH', 'KEY', 'VALUE'], rows)}Entries: ${rows.length} of ${view.found}\n`,
        )
      },
    )

  map
    .command('lookup')
    .description('show the value for a key, and the entry that gives it')
    .argument('<name>')
    .argument('<key>')
    .action(async (name: string, key: string, _options: unknown, command: Command) => {
      const view = await get<MapLookupView>(command, `${pathOf(name)}/lookup?${new URLSearchParams({ key })}`)
      const { value, entry } = view
      const source = entry === null ? 'default' : `${kindOf(entry)} ${keyOf(entry)}`
      context.print(command, view, () =>
        value === null
          ? 'No entry matches, and the map has no default.\n'
          : table(context.terminal, ['VALUE', 'FROM'], [[value, source]]),
      )
    })
}

function addChanges(map: Command, context: CommandContext): void {
  const changing = (verb: string, description: string): Command =>
    withEffectOptions(map.command(verb))
      .description(description)
      .argument('<name>')
      .option('-m, --comment <text>', 'comment stored with the revision', '')

  /** @param bodyOf gets the map's present settings */
  async function change(
    command: Command,
    method: 'PUT' | 'PATCH' | 'DELETE',
    name: string,
    bodyOf?: (settings: Partial<NamedMap>, read: EntryReader) => Promise<object>,
  ): Promise<void> {
    const api = await context.connect(command)
    const { revision, maps } = await api.call<MapsView>('GET', '/maps')
    const { name: _name, size, ...settings } = maps.find((one) => one.name === name) ?? { name, size: 0 }
    const read: EntryReader = async (limit) => {
      const entries: MapEntry[] = []
      for (let offset = 0; offset < Math.min(size, limit); offset += entriesPerPage) {
        const page = await api.call<MapView>('GET', `${pathOf(name)}?offset=${offset}&limit=${entriesPerPage}`)
        entries.push(...page.entries)
      }
      return entries
    }
    const result = await checkedChange(
      { api, command, terminal: context.terminal },
      method,
      `${pathOf(name)}?comment=${encodeURIComponent(command.opts<EntryOptions>().comment)}`,
      { timeoutMs: changeTimeoutMs, ...(bodyOf && { body: await bodyOf(settings, read) }), headers: basedOn(revision) },
    )
    context.print(command, result, () =>
      result.changed
        ? `Map ${name} is ${method === 'DELETE' ? 'deleted' : 'saved'} (revision ${result.revision}).\n`
        : `Nothing to change: ${name} is the same.\n`,
    )
  }

  changing('set', 'add an entry, or change its value')
    .argument('<key>')
    .argument('<value>')
    .addOption(matchOption())
    .action((name: string, key: string, value: string, _options: unknown, command: Command) =>
      change(command, 'PATCH', name, async (_settings, read) => ({
        set: [{ [givenMatch(command) ?? (await impliedKind(read))]: key, value }],
      })),
    )

  changing('remove', 'remove entries')
    .argument('<keys...>')
    .addOption(matchOption())
    .action((name: string, keys: string[], _options: unknown, command: Command) =>
      change(command, 'PATCH', name, async (_settings, read) => {
        const kind = givenMatch(command) ?? (await impliedKind(read))
        return { remove: keys.map((key) => ({ [kind]: key })) }
      }),
    )

  changing('load', 'add a map from a file, or replace all of its entries')
    .argument('<file>', 'a key and a value per line, or CSV; - for standard input')
    .addOption(matchOption('an existing map keeps its types'))
    .option('--encoding <name>', 'encoding of the file, such as cp949 or windows-1252 (default: UTF-8 or UTF-16)')
    .option('--header', 'skip the first row, which has the titles of the columns')
    .option('--key <template>', 'what requests look up, such as $host')
    .option('--default <value>', 'the result if no entry matches')
    .option('--ignore-case', 'ignore the letter case of keys')
    .addOption(new Option('--order <order>', 'which of several matching entries wins').choices(['specific', 'listed']))
    .action(async (name: string, file: string, options: LoadOptions, command: Command) => {
      const { header, encoding } = options
      const given: Partial<NamedMap> = Object.fromEntries(
        Object.entries(options).filter(([option]) => settingOptions.has(option)),
      )
      const match = givenMatch(command)
      const text = await mapText(file, Buffer.from(await fileBytes(file, context.terminal)), encoding)
      await change(command, 'PUT', name, async (present, read) => {
        const settings = { ...present, ...given }
        const { entries, problems } = readMapFile(text, {
          match,
          present: match === undefined ? await read(Infinity) : [],
          key: settings.key,
          header,
          ignoreCase: settings.ignoreCase,
          isCsv: /\.[ct]sv$/i.test(file),
        })
        if (problems.length > 0)
          throw new Failure(`${problemLines(problems.map((problem) => ({ ...problem, file })))}\nNothing was changed.`)
        if (entries.length === 0) throw new Failure(`${file} has no entry; nothing was changed`)
        return { ...settings, entries }
      })
    })

  changing('delete', 'delete a whole map; refused while it is in use').action(
    (name: string, _options: unknown, command: Command) => change(command, 'DELETE', name),
  )
}
