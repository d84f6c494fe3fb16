/** `haechi access-list …`: manages lists of client addresses, and loads them from block list files. */
import type { Command } from 'commander'
import type { AccessListUse, ConfigView, DownloadedList } from '../../../api/contract/types.ts'
import { readAccessList, type Action } from '../../../config/access-list-file.ts'
import { limitsOfLimits } from '../../../config/schema/base/limits.ts'
import { fileBytes, problemLines, textOf } from '../../core/config-files.ts'
import { revisionOf } from '../../core/latest-config.ts'
import type { CommandContext } from '../../core/context.ts'
import { exit, Failure, table } from '../../core/terminal.ts'
import { checkedChange, withEffectOptions } from '../../core/hard-effects.ts'
import { basedOn } from '../../core/base-revision.ts'
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import { Revision } from '../../../config/revision/revision.ts'
import { pathKey } from '../../../config/values/site-path.ts'

/** The users of each access list: `LISTENER`, `LISTENER/ROUTE`, `site NAME` or `site NAME PATH`. */
function usersByList({ listeners, sites = [] }: ExpandedDocument, use: 'allow' | 'deny'): Map<string, Set<string>> {
  const users = new Map<string, Set<string>>()
  const add = (user: string, lists: readonly string[] = []): void => {
    for (const list of lists) users.set(list, (users.get(list) ?? new Set<string>()).add(user))
  }
  const key = `${use}Lists` as const
  for (const listener of listeners) {
    add(listener.name, listener[use])
    add(listener.name, listener.access?.[key])
    for (const { name, access } of listener.routes) add(`${listener.name}/${name}`, access?.[key])
  }
  for (const site of sites) {
    add(`site ${site.name}`, site.access?.[key])
    for (const path of site.paths ?? []) add(`site ${site.name} ${pathKey(path)}`, path.access?.[key])
  }
  return users
}

/** Empty on a node that has not been upgraded yet. */
async function downloadedLists(context: CommandContext, command: Command): Promise<DownloadedList[]> {
  try {
    return await context.call<DownloadedList[]>(command, 'GET', '/downloaded-lists')
  } catch (error) {
    if (error instanceof Failure && error.problem === 'not-found') return []
    throw error
  }
}

export function addAccessListCommands(program: Command, context: CommandContext): void {
  const { terminal } = context
  const list = program
    .command('access-list')
    .description('lists of client addresses that listeners and sites allow or deny')

  list
    .command('list')
    .description('list access lists and the listeners, routes and sites that use them')
    .action(async (_options: unknown, command: Command) => {
      const { document } = await context.call<ConfigView>(command, 'GET', '/config')
      const { expanded } = new Revision(document)
      const [allowing, denying] = [usersByList(expanded, 'allow'), usersByList(expanded, 'deny')]
      const sources = document.listSources === undefined ? [] : await downloadedLists(context, command)
      const downloads = new Map(sources.map(({ name, downloaded }) => [name, downloaded]))
      const lists = (document.accessLists ?? []).map(({ name, prefixes }) => ({
        name,
        prefixes: prefixes.length + (downloads.get(name) ?? 0),
        downloaded: downloads.get(name),
        allowedOn: [...(allowing.get(name) ?? [])],
        deniedOn: [...(denying.get(name) ?? [])],
      }))
      context.print(command, lists, () =>
        lists.length === 0
          ? 'There are no access lists. Add one with haechi access-list put NAME FILE.\n'
          : table(
              terminal,
              ['NAME', '>PREFIXES', 'ALLOWED ON', 'DENIED ON', ...(sources.length > 0 ? ['>DOWNLOADED'] : [])],
              lists.map((one) => [
                one.name,
                String(one.prefixes),
                one.allowedOn.join(', ') || '-',
                one.deniedOn.join(', ') || '-',
                ...(sources.length > 0 ? [one.downloaded === null ? 'not yet' : String(one.downloaded ?? '-')] : []),
              ]),
            ),
      )
    })

  withEffectOptions(list.command('put'))
    .description('add a list, or replace all of its addresses')
    .argument('<name>')
    .argument(
      '<file>',
      'addresses, prefixes, ranges, netmasks, or nginx’s deny or allow lines; # starts a comment; - for standard input',
    )
    .option('-m, --comment <text>', 'comment stored with the revision', '')
    .action(async (name: string, file: string, { comment }: { comment: string }, command: Command) => {
      const text = textOf(file, await fileBytes(file, terminal))
      const read = (usedTo?: Action): ReturnType<typeof readAccessList> => {
        const found = readAccessList(text, { maxPrefixes: limitsOfLimits.prefixes, usedTo })
        if (found.problems.length === 0) return found
        throw new Failure(`${problemLines(found.problems.map((one) => ({ ...one, file })))}\nNothing was changed.`)
      }
      const { prefixes, action } = read()
      if (prefixes.length === 0)
        throw new Failure(
          `${file} has no address; nothing was changed`,
          exit.error,
          'An empty list in `allow` would block all clients. To delete a list: haechi access-list remove.',
        )
      const api = await context.connect(command)
      const path = `/access-lists/${encodeURIComponent(name)}`
      const { revision, usedTo: use } = await api.call<AccessListUse>('GET', `${path}/use`)
      const usedTo = action && use
      // Only now is the list's use known. The second reading refuses the rules, with their line.
      if (usedTo !== undefined && usedTo !== action) read(usedTo)
      const hint =
        action === undefined || usedTo === action
          ? ''
          : `The file has ${action} rules. To apply them: haechi site access SITE --${action} ${name}\n`
      const result = await checkedChange(
        { api, command, terminal, requested: use === 'deny' ? ['requests-refused'] : [] },
        'PUT',
        `${path}?comment=${encodeURIComponent(comment)}`,
        { body: { prefixes }, headers: basedOn(revision) },
      )
      context.print(command, result, () =>
        result.changed
          ? `${name} has ${prefixes.length} prefixes (revision ${result.revision}).\n${hint}`
          : `Nothing to change: ${name} is the same.\n`,
      )
    })

  withEffectOptions(list.command('remove'))
    .description('remove a list; refused while a listener references it')
    .argument('<name>')
    .action(async (name: string, _options: unknown, command: Command) => {
      const api = await context.connect(command)
      const revision = revisionOf(await api.answer('GET', `/access-lists/${encodeURIComponent(name)}`))
      const result = await checkedChange(
        { api, command, terminal },
        'DELETE',
        `/access-lists/${encodeURIComponent(name)}`,
        { headers: basedOn(revision) },
      )
      context.print(command, result, () => `${name} is removed (revision ${result.revision}).\n`)
    })
}
