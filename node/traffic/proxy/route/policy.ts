/** The site policy of a request. Equal policies are one object, so finding one allocates only the first time. Pure. */
import type { SitePolicy } from '../../../config/schema/site.ts'
import { layersAfterRewrite, layersOf, type Layer, type PathMatch } from '../../../config/sites/policy.ts'

export interface SiteMatch {
  readonly site: SitePolicy
  readonly isDerived: boolean
  /** It applies only by its `formerPools`. */
  readonly isFormer?: boolean
}

/** A site, a path of the latest site, or the policy of the rewritten request. Steps are compared by identity. */
type Step = SiteMatch | PathMatch | Policy

export class Policy {
  readonly layers: readonly Layer[]
  /** The latest site with its paths, and the layers before it. */
  readonly #latest: Latest | undefined
  #next: Map<Step, Policy> | undefined
  /** Counts the policies that descend from the same empty one. */
  readonly family: { size: number }

  constructor(layers: readonly Layer[] = [], latest?: Latest, family = { size: 0 }) {
    this.family = family
    family.size++
    this.layers = layers
    this.#latest = latest
  }

  with(step: Step): Policy {
    let next = this.#next?.get(step)
    if (next === undefined) (this.#next ??= new Map()).set(step, (next = this.#extend(step)))
    return next
  }

  #extend(step: Step): Policy {
    if (step instanceof Policy) {
      const layers = layersAfterRewrite(this.layers, step.layers)
      return sizeOf(layers) === sizeOf(this.layers) ? this : new Policy(layers, undefined, this.family)
    }
    const latest: Latest =
      'site' in step
        ? { ...step, before: this.layers, paths: [] }
        : { ...this.#latest!, paths: [...this.#latest!.paths, step] }
    return new Policy(
      [...latest.before, ...layersOf(latest.site, latest.paths, latest.isDerived, latest.isFormer)],
      latest,
      this.family,
    )
  }
}

interface Latest extends SiteMatch {
  readonly before: readonly Layer[]
  readonly paths: readonly PathMatch[]
}

/** A rewrite only adds layers and settings, so an equal size means that nothing has changed. */
const sizeOf = (layers: readonly Layer[]): number =>
  layers.reduce((sum, { settings }) => sum + 1 + Object.keys(settings).length, 0)
