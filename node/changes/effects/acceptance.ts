/** The ids of effects, and which effects the author of a change has accepted. */
import { hash } from 'node:crypto'
import type { Effect } from './schemas.ts'

export interface Accepted {
  /** Ids of effects. */
  readonly accept?: readonly string[] | undefined
  /** The routes that a site command was confirmed to bypass. The command itself refuses to open any other. */
  readonly bypass?: readonly string[] | undefined
}

export const shortHash = (text: string): string => hash('sha256', text).slice(0, 10)

/** @param identity tells the effect from others of its kind and object, and does not depend on traffic */
export const withId = (effect: Effect, identity = ''): Effect => ({
  id: `${effect.kind}-${shortHash(`${effect.object} ${identity}`)}`,
  ...effect,
})

export function withAcceptance(effect: Effect, { accept = [], bypass = [] }: Accepted): Effect {
  const { id = '', kind, object } = effect
  const isBypassed = (route: string): boolean =>
    kind === 'guard-removed' ||
    ((kind === 'guard-bypassed' || kind === 'route-shadowed') && object.endsWith(`/${route}`))
  return accept.includes(id) || bypass.some(isBypassed) ? { ...effect, isAccepted: true } : effect
}
