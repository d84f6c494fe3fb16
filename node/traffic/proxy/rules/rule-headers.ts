/** The headers that request rules read and edit, and how those of the guards stay true. Pure. */
import { bodyTemplateOf, variablesIn } from '../../../config/values/variables.ts'
import { ascii } from '../http/message/bytes.ts'
import { copyAdded, deleteField } from '../http/message/edit-head.ts'
import { FieldKind, type Head } from '../http/message/head.ts'
import type { ConditionPlan } from '../route/plan.ts'
import type { RulePlan } from '../route/rule-plan.ts'
import type { ListenerPlan } from '../route/table.ts'
import type { Action } from './actions.ts'

export type IdentitySettings = Partial<Pick<ListenerPlan, 'auth' | 'spiffeHeaders' | 'siteNeeds'>>

/** The name as members read it that take `-`, `_` and `.` for the same. */
export const normalName = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, '-')

export const conditionsOf = ({ when, allOf, anyOf }: RulePlan): ConditionPlan[] => [
  ...(when ? [when] : []),
  ...allOf,
  ...anyOf,
]

export function templatesOf(rule: RulePlan): string[] {
  const { setPath, setQuery, setHeader, setVariable, redirect, respond } = rule
  const body = respond?.variables === true ? bodyTemplateOf(respond.body) : ''
  return [
    ...conditionsOf(rule).flatMap(({ values }) => values.map(({ name }) => name)),
    (setPath ?? setQuery ?? setHeader ?? setVariable)?.value ?? redirect?.location ?? body,
  ]
}

/** In lower case. */
export function readHeaders(rules: readonly RulePlan[]): string[] {
  const names = new Set<string>()
  for (const { headers, cookies } of rules.flatMap(conditionsOf)) {
    for (const { name } of headers) names.add(name)
    if (cookies.length > 0) names.add('cookie')
  }
  for (const { variable, argument } of rules.flatMap(templatesOf).flatMap(variablesIn))
    if (variable === 'header' || variable === 'cookie')
      names.add(variable === 'header' ? argument!.toLowerCase() : variable)
  for (const { setHeader } of rules) if (setHeader?.regex !== undefined) names.add(setHeader.name.toLowerCase())
  return [...names]
}

/** In lower case. */
export function editedHeaders(rules: readonly RulePlan[]): string[] {
  return [
    ...new Set(rules.flatMap(({ setHeader, removeHeader }) => (setHeader?.name ?? removeHeader)?.toLowerCase() ?? [])),
  ]
}

/** Rules read these as the client sent them. The guards of a later route need the credentials again. */
const readAsSent = /^(host|cookie|(proxy-)?authorization|proxy-connection|http2-settings|content-length|expect)$/

function hasEdits({ addedLength, kinds, count }: Head): boolean {
  for (let i = 0; i < count; i++) if (kinds[i] === FieldKind.hopByHop) return true
  return addedLength > 0
}

/** The headers in which authentication states who the client is. */
export class IdentityHeaders {
  readonly #ofListener: ReadonlySet<string>
  /** On the hosts of other sites, these are ordinary headers. */
  readonly #ofSites: readonly string[]
  readonly #credentials: readonly string[]

  constructor({ auth, spiffeHeaders = [], siteNeeds }: IdentitySettings) {
    this.#ofListener = new Set([...(auth?.identityHeaders ?? []), ...spiffeHeaders].map(normalName))
    this.#ofSites = [...(auth?.providers.flatMap(({ headers }) => headers) ?? []), ...(siteNeeds?.spiffeHeaders ?? [])]
    this.#credentials = auth?.credentialHeaders ?? []
  }

  /** An edit of `name` that leaves an identity alone once a guard has stated it, also on an earlier route. */
  protect(name: string, edit: Action): Action {
    if (![...this.#ofListener, ...this.#ofSites].some((one) => normalName(one) === normalName(name))) return edit
    const spellings = [name.toLowerCase(), normalName(name), normalName(name).replaceAll('-', '_')].map(ascii)
    return (view) => spellings.every((one) => view.head.findAdded(one) < 0) && edit(view)
  }

  /** Returns a function after which `rules` read what filters have set, and not what a client has claimed. */
  revealerFor(rules: readonly RulePlan[]): (head: Head) => void {
    const headers = readHeaders(rules)
      .filter((name) => !readAsSent.test(name) && !this.#credentials.includes(name))
      .map((name) => ({ name: ascii(name), isIdentity: this.#ofListener.has(normalName(name)) }))
    const readsIdentity = headers.some(({ isIdentity }) => isIdentity)
    return (head) => {
      if (headers.length === 0 || (!readsIdentity && !hasEdits(head))) return
      for (const { name, isIdentity } of headers) {
        for (let field = head.find(name); field >= 0; field = head.find(name, field + 1))
          if (isIdentity || head.kinds[field] === FieldKind.hopByHop) deleteField(head, field--)
        // The member gets the line of the overlay, and not this copy.
        copyAdded(head, name, FieldKind.hopByHop)
      }
    }
  }
}
