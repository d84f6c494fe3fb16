/** The ids of effects, and which effects the author of a change has accepted. */
import { hash } from 'node:crypto'
import { coded } from '../../../messages/message.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { isAcceptedIn } from './accept-query.ts'
import type { Effect } from './schemas.ts'

export interface Accepted {
  /** Ids of effects, or `all`. */
  readonly accept?: readonly string[] | undefined
  /** The routes, listeners or refused paths whose guards a site command may skip. */
  readonly bypass?: readonly string[] | undefined
}

export const shortHash = (text: string): string => hash('sha256', text).slice(0, 10)

export function effectOf({
  message,
  identity = message.text,
  connections = 0,
  withinMs = null,
  ...hazard
}: Hazard): Effect {
  const id = `${hazard.kind}-${shortHash(`${hazard.object} ${identity}`)}`
  return { id, ...hazard, connections, withinMs, ...coded('text', message) }
}

export function withAcceptance(effect: Effect, { accept = [], bypass = [] }: Accepted): Effect {
  const { id = '', kind, object, isHard } = effect
  const isBypassed = (owner: string): boolean =>
    (kind === 'guard-removed' || kind === 'guard-bypassed' || kind === 'route-shadowed') &&
    (object === owner || object.endsWith(`/${owner}`))
  return (isHard && isAcceptedIn(accept, id)) || bypass.some(isBypassed) ? { ...effect, isAccepted: true } : effect
}
