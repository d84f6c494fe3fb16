/** How often a node reads an OpenID provider's metadata in the background, for sites and for the console. */
import type { Budget, Budgets } from '../budget/budget.ts'

/** @param settings all that the request depends on; after a change it is due at once */
export function metadataBudget(budgets: Budgets, issuer: string, settings: unknown): Budget {
  return budgets.of({
    service: issuer,
    task: JSON.stringify(['metadata', settings]),
    scope: 'node',
    intervalMs: 300_000,
    minIntervalMs: 5000,
    maxBackoffMs: 60_000,
  })
}
