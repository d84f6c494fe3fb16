/** Whether a pool keeps its clients on their members. Pure. */
import type { Pool } from './document.ts'

export const isSticky = ({ persistence }: Pool): boolean => persistence !== undefined && persistence.type !== 'none'

/** Also by hash balancing, which needs no cookie or entry. */
export const hasAffinity = (pool: Pool): boolean => isSticky(pool) || pool.balance === 'hash'

/** The pools of a split that keep their clients, whatever the other weights are. */
export function stickyPoolsOf(
  shares: readonly { readonly pool: string; readonly weight: number }[],
  poolNamed: (name: string) => Pool | undefined,
): string[] {
  return shares.flatMap(({ pool: name, weight }) => {
    const pool = poolNamed(name)
    return weight > 0 && pool !== undefined && isSticky(pool) ? name : []
  })
}
