/**
 * The `state` parameter of a login: a random id, a dot, and a sealed note of where the user wanted to go. The note
 * outlives the login's cookie, so that the login can start again. It never stands in for that cookie.
 */
import { shortenTarget } from './browser.ts'
import { seal, unseal } from './seal.ts'

/** Keeps `state` within 500 characters, because some providers refuse a longer one. */
export const maxStateTargetBytes = 320

export const loginIdPattern = /^[\w-]{22}$/

export interface LoginState {
  readonly id: string
  /** Path and query of the page that the user asked for. */
  readonly target: string
  /** How often the login has been started again. */
  readonly restarts: number
}

export interface ReturnedState extends LoginState {
  readonly beganEpochMs: number
}

export function encodeState(
  key: Uint8Array,
  host: string,
  { id, target, restarts }: LoginState,
  nowEpochMs: number,
  maxTargetBytes = maxStateTargetBytes,
): string {
  const note = `${restarts} ${shortenTarget(target, maxTargetBytes)}`
  return `${id}.${seal(key, { name: `state ${id}`, host }, note, nowEpochMs)}`
}

/** @returns undefined: it is not from this provider and host */
export function decodeState(key: Uint8Array, host: string, state: string): ReturnedState | undefined {
  const id = state.slice(0, 22)
  if (!loginIdPattern.test(id)) return undefined
  const note = state[22] === '.' ? unseal(key, { name: `state ${id}`, host }, state.slice(23)) : undefined
  if (note === undefined) return undefined
  const [restarts, target = '/'] = note.content.toString().split(' ')
  return { id, target, restarts: Number(restarts), beganEpochMs: note.sealedEpochMs }
}
