/** What every command does about the hard effects of its change: it warns, asks on a terminal, and fails with --strict. */
import { type Command, Option } from 'commander'
import type { ApplyResult, Effect } from '../../api/contract/types.ts'
import type { Connection } from './connection.ts'
import { strictFailure } from './strict-failure.ts'
import { confirm, printable, type Terminal } from './terminal.ts'

export const strictOption = (): Option =>
  new Option('--strict', 'fail if there is a hard effect, such as a pool without an available member')

export const acceptOption = (): Option =>
  new Option('--accept-effect <id>', 'allow the hard effect with this id, and no other; can be repeated')
    .argParser((ids: string, earlier: readonly string[] = []) => [...earlier, ...ids.split(',')])
    .implies({ strict: true })

export interface StrictOptions {
  readonly strict?: boolean
  readonly acceptEffect?: readonly string[]
}

/** The query parameters for `--strict` and `--accept-effect`, after `separator`. Empty without them. */
export function strictQuery({ strict, acceptEffect: accept }: StrictOptions, separator = '&'): string {
  if (strict !== true) return ''
  return `${separator}strict=true${accept === undefined ? '' : `&accept=${encodeURIComponent(accept.join(','))}`}`
}

/** Adds the options of `checkedChange`. */
export const withEffectOptions = (command: Command): Command =>
  command.addOption(strictOption()).addOption(acceptOption()).option('-y, --yes', 'do not ask about hard effects')

/** For a command that has the effects before it changes anything. */
export function failIfStrict(
  command: Command,
  effects: readonly Pick<Effect, 'id' | 'isHard' | 'isAccepted' | 'text'>[] = [],
): void {
  const { strict, acceptEffect: accept = [] } = command.opts<StrictOptions>()
  const refused = effects.filter(({ id = '', isHard, isAccepted }) => isHard && !isAccepted && !accept.includes(id))
  if (strict === true && refused.length > 0) throw strictFailure(refused)
}

/** `api.change` for a command that shows no plan. */
export async function checkedChange(
  { api, command, terminal }: { readonly api: Connection; readonly command: Command; readonly terminal: Terminal },
  ...[method, path, request]: Parameters<Connection['change']>
): Promise<ApplyResult> {
  const { strict, yes, json } = command.optsWithGlobals<{ strict?: true; yes?: true; json?: true }>()
  const separator = path.includes('?') ? '&' : '?'
  if (strict) return api.change(method, path + strictQuery(command.opts(), separator), request)
  const shown = new Set<string>()
  const keyOf = ({ id, kind, object }: Effect): string => id ?? `${kind} ${object}`
  const warn = (result: ApplyResult): void => {
    const effects = (result.effects ?? []).filter(({ isAccepted }) => !isAccepted)
    for (const { text } of effects.filter((effect) => !shown.has(keyOf(effect))))
      terminal.err(`warning: ${printable(text)}\n`)
    for (const effect of effects) shown.add(keyOf(effect))
  }
  if (terminal.interactive && !yes && !json) warn(await api.call(method, `${path}${separator}dryRun=true`, request))
  if (shown.size > 0) await confirm(terminal, 'Apply this anyway?')
  const result = await api.change<ApplyResult>(method, path, request)
  warn(result)
  return result
}
