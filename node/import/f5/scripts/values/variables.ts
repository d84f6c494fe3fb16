/** Variables. On a BIG-IP they last for a connection; in a script they last for a request. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import { asString, concatenate, constant, quote, unsupported, type Code } from './code.ts'
import type { Scope } from './scope.ts'

export interface Variable {
  /** Without the index of an array. */
  readonly id: string
  /** These three fields hold generated source code. */
  readonly store: 'vars' | 'statics' | 'globals'
  readonly key: string
  readonly reference: string
}

export function variableOf(name: string, scope: Scope, index?: Code): Variable {
  const bare = name.replace(/^(::)?(static::)?/, '')
  const isGlobal = bare !== name || scope.event === 'RULE_INIT'
  const store = /^(::)?static::/.test(name) ? 'statics' : isGlobal ? 'globals' : 'vars'
  if (bare.includes('::')) unsupported()
  const key = index === undefined ? quote(bare) : asString(concatenate([constant(`${bare}(`), index, constant(')')]))
  const reference = index === undefined && /^[a-z_]\w*$/i.test(bare) ? `${store}.${bare}` : `${store}[${key}]`
  const id = `${store} ${bare.split('(')[0]}`
  const isElement = index !== undefined || bare.includes('(')
  // Elements are stored as separate variables, so nothing can be done with a whole array.
  if (scope.isArray.get(id) === !isElement) unsupported()
  scope.isArray.set(id, isElement)
  return { id, store, key, reference }
}

export function recordWrite({ id, store }: Variable, scope: Scope, origin?: Code['origin']): void {
  const { event, writes } = scope
  if (store !== 'vars' && event !== 'RULE_INIT') scope.lock(irulesMessages.sharedState())
  if (!writes.has(id)) writes.set(id, [])
  if (writes.get(id)![0]?.event === 'CLIENT_ACCEPTED' && event !== 'CLIENT_ACCEPTED')
    scope.differs(irulesMessages.perRequest())
  writes.get(id)!.push({ event, origin })
}

/** Handlers are translated in the order in which they run, so a later write can only reach the next request. */
export function readVariable({ id, store, reference }: Variable, scope: Scope, mayBeUnset = false): Code {
  const { event, writes } = scope
  const isWrittenPerRequest = (): boolean => writes.get(id)?.at(-1)?.event.startsWith('HTTP_') === true
  const precedesWrites = event.startsWith('HTTP_') && !isWrittenPerRequest()
  scope.defer(() => {
    if (!writes.has(id) && !(mayBeUnset && store === 'vars'))
      scope.lock(irulesMessages.neverSet({ name: id.slice(store.length + 1, 80) }))
    else if (precedesWrites && isWrittenPerRequest()) scope.lock(irulesMessages.sharedState())
    else if (mayBeUnset && isWrittenPerRequest()) scope.differs(irulesMessages.perRequest())
  })
  return { type: 'string', text: reference, origin: { variable: id } }
}

/** Every text that a value can have. Undefined if it is computed. */
export function possibleValues(code: Code, scope: Scope): Set<string> | undefined {
  const values = new Set<string>()
  const origins = new Set([code.origin])
  for (const origin of origins) {
    if (origin === undefined) return undefined
    if ('values' in origin) for (const value of origin.values) values.add(value)
    else for (const write of scope.writes.get(origin.variable) ?? []) origins.add(write.origin)
  }
  return values
}

/** A constant, or the value of a variable that never has another. */
export function fixedValue(code: Code = unsupported(), scope: Scope): string {
  const [name = unsupported()] = possibleValues(code, scope) ?? []
  scope.defer(() => {
    if (possibleValues(code, scope)?.size !== 1) scope.lock(irulesMessages.unsupported())
  })
  return name
}
