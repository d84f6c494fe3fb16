/** Edits of the ordered rules of a listener or route. Pure. */
import type { Route } from '../../../../node/api/contract/types.ts'
import { withDefaults } from './metadata.ts'

export const ruleLists = ['rules', 'responseRules'] as const
export type RuleList = (typeof ruleLists)[number]
export type RuleOwner = Pick<Route, RuleList>

type ResponseRule = NonNullable<Route['responseRules']>[number]
export type Condition = NonNullable<ResponseRule['allOf']>[number]
/** A request rule or a response rule. */
export type Rule = Omit<ResponseRule, 'next'> &
  Pick<NonNullable<Route['rules']>[number], 'setPath' | 'setQuery' | 'next'>

const newActions = {
  setPath: { value: '' },
  setQuery: { value: '' },
  setHeader: { name: '', value: '' },
  removeHeader: '',
  setVariable: { name: '', value: '' },
  redirect: withDefaults('/listeners/[]/routes/[]/redirect'),
  respond: withDefaults('/listeners/[]/routes/[]/respond', { status: 403 }),
  stop: true,
} satisfies Rule
export type RuleAction = keyof typeof newActions
export const ruleActions = Object.keys(newActions) as readonly RuleAction[]

export const actionOfRule = (rule: Rule): RuleAction | undefined =>
  ruleActions.find((action) => rule[action] !== undefined && rule[action] !== false)

/** The rule with the same conditions and another action. */
export function withAction(rule: Rule, action: RuleAction): Rule {
  const conditions = Object.entries(rule).filter(([key]) => !(key in newActions) && key !== 'next')
  return { ...Object.fromEntries(conditions), [action]: newActions[action] }
}

const nestedLists = [...ruleLists, 'allOf', 'anyOf'] as const
type Tested = Pick<Route, 'match'> & { readonly [List in (typeof nestedLists)[number]]?: readonly Tested[] }

/** The pools whose health a route, or the rules of a route or listener, test. */
export const testedPools = (owner: Tested): string[] => [
  ...(owner.match?.poolHealth ?? []).map(({ pool }) => pool),
  ...nestedLists.flatMap((list) => owner[list]?.flatMap(testedPools) ?? []),
]

/** Renames one of the `testedPools`. */
export function withTestedPool<Owner extends Tested>(owner: Owner, name: string, next: string): Owner {
  const poolHealth = owner.match?.poolHealth?.map((test) => (test.pool === name ? { ...test, pool: next } : test))
  let result = poolHealth === undefined ? owner : { ...owner, match: { ...owner.match, poolHealth } }
  for (const list of nestedLists) {
    const entries = owner[list]?.map((entry) => withTestedPool(entry, name, next))
    if (entries !== undefined) result = { ...result, [list]: entries }
  }
  return result
}
