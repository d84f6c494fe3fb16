/** One version of the configuration, committed or a draft, with all that is derived from it. Pure. */
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { expansionSteps, type Expansion } from '../expansion/expand.ts'
import type { ConfigurationDocument, EffectiveDocument, ExpandedDocument } from '../schema/document.ts'
import { effectiveDocument } from './effective.ts'

export class Revision {
  /** What its authors wrote. It must not be modified. */
  readonly stored: ConfigurationDocument
  /** Shared by all revisions that descend from one, so that a draft is expanded once on its way to the commit. */
  #relatives = new WeakMap<ConfigurationDocument, Revision>()
  /**
   * What an expansion starts from, where that is not this revision's own: the predecessor's until this one is made, or
   * the original's in a variant. Holding the predecessor itself would keep all of history in memory.
   */
  #base: Expansion | undefined
  #expansion: Expansion | undefined
  #effective: EffectiveDocument | undefined
  readonly #indexes = new Map<object, unknown>()

  /** Use `next` where there is a predecessor. */
  constructor(stored: ConfigurationDocument) {
    this.stored = stored
    this.#relatives.set(stored, this)
  }

  /** The revision of another document. The objects that are equal in both stay the same objects in all forms. */
  next(stored: ConfigurationDocument): Revision {
    return this.#relatives.getOrInsertComputed(stored, () => this.#successor(stored))
  }

  /**
   * A variant with another expanded form, for what a node adds to the configuration that it runs, such as downloaded
   * lists. Its stored form lacks these changes.
   */
  withExpanded(document: ExpandedDocument): Revision {
    if (document === this.expanded) return this
    const variant = this.#successor(this.stored)
    variant.#expansion = { ...this.expansion, document }
    return variant
  }

  #successor(stored: ConfigurationDocument): Revision {
    const revision = new Revision(stored)
    revision.#relatives = this.#relatives
    revision.#base = this.#base ?? this.#expansion
    return revision
  }

  /** Expands the sites in steps. Run it first where many sites may be new; otherwise the first reader does it in one turn. */
  *expand(): Steps<Expansion> {
    if (this.#expansion === undefined) {
      const expansion = yield* expansionSteps(this.stored, this.#base)
      // Another reader may have finished between two steps.
      this.#expansion ??= expansion
      this.#base = undefined
    }
    return this.#expansion
  }

  /** The expanded form, with the site that each of its objects comes from. */
  get expansion(): Expansion {
    return this.#expansion ?? atOnce(this.expand())
  }

  /** For whatever lists or finds listeners, routes and pools. */
  get expanded(): ExpandedDocument {
    return this.expansion.document
  }

  /** For whatever serves, measures or predicts traffic. */
  get effective(): EffectiveDocument {
    return (this.#effective ??= effectiveDocument(this.expanded))
  }

  /** The result of `build`, which runs once for this revision. It is the key too, so it must not be made for each call. */
  index<Index>(build: (revision: Revision) => Index): Index {
    return this.#indexes.getOrInsertComputed(build, () => build(this)) as Index
  }

  /** `index` for long work. */
  *indexInSteps<Index>(build: (revision: Revision) => Steps<Index>): Steps<Index> {
    if (!this.#indexes.has(build)) this.#indexes.getOrInsert(build, yield* build(this))
    return this.#indexes.get(build) as Index
  }
}
