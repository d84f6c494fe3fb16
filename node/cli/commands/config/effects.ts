/** Prints what a configuration change would do to traffic. */
import type { Effect, ValidateResult } from '../../../api/contract/types.ts'
import { paint, printable, type Terminal } from '../../core/terminal.ts'

const notable: ReadonlySet<Effect['kind']> = new Set([
  'not-assessed',
  'pool-down',
  'pool-empty',
  'host-without-certificate',
  'vip-without-interface',
  'managed-removed',
  'server-enabled',
  'state-extended',
  'route-shadowed',
  'risky-setting',
  'access-widened',
  'unknown-hosts-guarded',
])

/** @param showsMinor also lists the limits of the review that most changes meet */
export function effectLines(
  terminal: Terminal,
  effects: readonly Effect[] = [],
  replay?: ValidateResult['replay'],
  showsMinor: boolean = false,
): string {
  const lines = effects.flatMap(({ kind, isHard, isMinor, text, percent, examples = [] }) => {
    if (isMinor && !showsMinor) return []
    const isNotable = !isMinor && (isHard || notable.has(kind) || percent !== undefined)
    return [
      paint(terminal, isNotable ? 'yellow' : 'dim', `${isHard ? 'warning: ' : ''}${printable(text)}`),
      ...examples.map(({ method, host, path, client }) => printable(`    ${method} ${host}${path} from ${client}`)),
    ]
  })
  if (replay !== undefined)
    lines.push(printable(replay.text) + (effects.length === 0 ? ' None of them would be affected.' : ''))
  return lines.map((line) => `${line}\n`).join('')
}

/** Removals of other writers' objects. They are also printed before the diff, which they can make very long. */
export function removalLines(terminal: Terminal, effects: readonly Effect[] = []): string {
  return effectLines(
    terminal,
    effects.filter(({ kind }) => kind === 'managed-removed'),
  )
}
