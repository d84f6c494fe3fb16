/** Recognizes the inserted cookies of the clusters whose backups were restored into this one. */
import { cookieValue, cookieValueLength, persistenceNameOf } from '../../../state/sessions/keys.ts'
import type { PoolPlan } from '../route/table.ts'

export class RestoredCookies {
  #secrets: readonly Buffer[] = []
  /** Member indexes by cookie value. Built when a pool first gets a cookie that is not this cluster's. */
  #indexes = new WeakMap<PoolPlan, ReadonlyMap<string, number>>()

  /** `secrets` are in base64. */
  use(secrets: readonly string[]): void {
    this.#secrets = secrets.map((secret) => Buffer.from(secret, 'base64'))
    this.#indexes = new WeakMap()
  }

  /** The index of the member that the cookie value in `buffer` names, or -1. */
  memberOf(pool: PoolPlan, buffer: Buffer, start: number, end: number): number {
    if (this.#secrets.length === 0 || end - start !== cookieValueLength) return -1
    return (this.#indexes.get(pool) ?? this.#index(pool)).get(buffer.toString('latin1', start, end)) ?? -1
  }

  #index(pool: PoolPlan): ReadonlyMap<string, number> {
    const indexes = new Map<string, number>()
    for (const secret of this.#secrets)
      for (const [index, member] of pool.members.entries())
        indexes.set(cookieValue(secret, persistenceNameOf(pool), persistenceNameOf(member)), index)
    this.#indexes.set(pool, indexes)
    return indexes
  }
}
