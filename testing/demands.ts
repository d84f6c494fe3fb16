/**
 * What a test file needs from the machine. A file states it with one call at its top level, such as
 * `demand('real-timing')`. The runner reads that line to schedule the file, and the harness to configure its nodes.
 */

/**
 * - `real-timing`: it tests failover with the product's lease and priorities, so no heavy work runs beside it.
 * - `whole-core`: it keeps a core busy.
 * - `whole-machine`: nothing runs beside it.
 * - `host-network`: it needs the package registry or the machine's interfaces, so it gets no network namespace.
 */
export const demands = ['real-timing', 'whole-core', 'whole-machine', 'host-network'] as const
export type Demand = (typeof demands)[number]

/** In the environment, because the runner restores that after each file. */
const variable: string = 'HAECHI_TEST_DEMANDS'

/** States the demands of the current test file. The arguments must be literals. */
export function demand(...wanted: readonly Demand[]): void {
  process.env[variable] = wanted.join()
}

/** Whether the current test file has made this demand. */
export function isDemanded(wanted: Demand): boolean {
  return (process.env[variable] ?? '').split(',').includes(wanted)
}

/** The demands in the source text of a test file. Throws if one is unknown. */
export function demandsIn(source: string): Demand[] {
  const literals = /^demand\((.+)\)$/m.exec(source)?.[1]?.split(', ') ?? []
  return literals.map((literal) => {
    const found = demands.find((one) => `'${one}'` === literal)
    if (found === undefined) throw new Error(`demand(${literal}): expected one of ${demands.join(', ')}`)
    return found
  })
}
