/** The ids of the sessions that a logout or the provider has ended. All workers of a node see an end at once. */
import { Notices } from '../../../traffic/proxy/shared/notices.ts'

/** As many as the cluster stores. A session that has been forgotten here still ends at its next refresh, or expires. */
const maxIds = 20_000

export class EndedSessions {
  readonly #notices: Notices
  readonly #ids = new Set<string>()
  /** A live iterator, so that an eviction does not scan the entries that were deleted before. */
  #oldest: Iterator<string> | undefined

  constructor(notices: SharedArrayBuffer) {
    this.#notices = new Notices(notices)
  }

  add(id: string): void {
    this.#notices.write(id)
  }

  has(id: string): boolean {
    for (let ended = this.#notices.next(); ended !== undefined; ended = this.#notices.next())
      if (this.#ids.add(ended).size > maxIds) this.#ids.delete((this.#oldest ??= this.#ids.values()).next().value)
    return this.#ids.has(id)
  }
}
