/** For tests: the budgets of nodes that hear each other at once. */
import type { Budgets } from '../../../observe/budget/budget.ts'
import { Peers } from '../../peers.ts'
import { testContext } from '../../testing/context.ts'
import { BudgetService } from '../service.ts'

export function linkedBudgets(count: number): Budgets[] {
  const ids = Array.from({ length: count }, (_, index) => `node${index + 1}`)
  const all: Peers[] = ids.map(
    (id) =>
      new Peers({
        otherNodes: () => ids.filter((other) => other !== id),
        broadcast: (data) => all.forEach((peers, index) => ids[index] !== id && peers.hear(id, data)),
      }),
  )
  return all.map((peers, index) => new BudgetService(testContext({ nodeId: ids[index]!, peers })).budgets)
}
