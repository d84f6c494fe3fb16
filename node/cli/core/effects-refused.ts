/** The failure of a command that hard effects have stopped, whether the command or the node has found them. */
import { exit, Failure, printable } from './terminal.ts'

interface Refused {
  readonly id?: string | undefined
  readonly text: string
}

export class EffectsRefused extends Failure {
  readonly effects: readonly Refused[]

  constructor(effects: readonly Refused[], fields: Failure['fields'] = []) {
    const lines = effects.map(
      ({ id, text }) =>
        `\n  ${printable(text)}${id === undefined ? '' : `\n    If this is intended: --accept-effect ${printable(id)}`}`,
    )
    const cause = effects.length === 1 ? 'a hard effect' : 'hard effects'
    super(`nothing was changed, because of ${cause}:${lines.join('')}`, exit.error, '', 'hard-effects', fields)
    this.effects = effects
  }
}
