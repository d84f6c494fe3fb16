/** The failure of a command that `--strict` has stopped, whether the command or the node has found the effects. */
import { exit, Failure, printable } from './terminal.ts'

interface Refused {
  readonly id?: string | undefined
  readonly text: string
}

export function strictFailure(effects: readonly Refused[], fields: Failure['fields'] = []): Failure {
  const lines = effects.map(
    ({ id, text }) =>
      `\n  ${printable(text)}${id === undefined ? '' : `\n    If this is intended: --accept-effect ${printable(id)}`}`,
  )
  const message = `nothing was changed, because --strict allows no hard effect:${lines.join('')}`
  return new Failure(message, exit.error, '', 'hard-effects', fields)
}
