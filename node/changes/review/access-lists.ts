/** The access lists that listeners, routes and sites name. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { compiledSets, isListed, setsOf } from '../../traffic/proxy/guards/address-lists.ts'
import type { Reply } from './model/assessment.ts'
import { addressRulesOf, refusingList } from '../../traffic/proxy/guards/address-rules.ts'
import { prefixesOfList } from '../../config/rules/access-lists.ts'

/** The names of the lists in an `access` setting. */
export const listsOf = (access: Listener['access']): string[] => [
  ...(access?.allowLists ?? []),
  ...(access?.denyLists ?? []),
]

/** Compiles the lists that any `access` setting names, so that no decision has to. */
export function* compileLists(document: EffectiveDocument): Steps {
  const used = new Set(usesOf(document, 'access').flatMap(({ settings }) => listsOf(settings)))
  for (const name of used) yield* setsOf(prefixesOfList(document, name))
}

/** @returns a function that gives the refusal of a client's connections, if they are refused */
export function* accessOf(
  { allow = [], deny = [] }: Listener,
  document: EffectiveDocument,
): Steps<(client: string) => Reply | undefined> {
  for (const name of [...allow, ...deny]) yield* setsOf(prefixesOfList(document, name))
  const rules = addressRulesOf({ allowLists: allow, denyLists: deny }, (name) =>
    compiledSets(prefixesOfList(document, name)),
  )
  return (client) => {
    const list = refusingList(rules, client)
    if (list === '') return undefined
    const name =
      list === 'allow' ? allow : (deny.find((one) => isListed(prefixesOfList(document, one), client)) ?? deny)
    return { status: 0, cause: reviewMessages.accessList({ name }) }
  }
}
