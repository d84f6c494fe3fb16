/** One set of `hosts`, `paths` and `match` in a rule, tested on one reading of a request. Pure. */
import { regexOf, type Regex } from '../../../config/values/regex.ts'
import { ascii, equalsIgnoreCase } from '../http/message/bytes.ts'
import { hasSuffix, nameEnd, type Matcher } from '../route/matcher.ts'
import { PathRules } from '../route/path-rules.ts'
import type { ConditionPlan, RespondPlan } from '../route/plan.ts'
import { RequestTests } from '../route/request-tests.ts'
import { testOf } from '../route/value-conditions.ts'
import { TextTemplate } from '../variables/template.ts'
import type { RuleError } from './outcome.ts'
import type { RequestView } from './request-view.ts'

export class Condition {
  /** How much of the normalized path one of `paths` took in the last test. */
  prefixLength = 0
  readonly #plan: ConditionPlan
  readonly #matcher: Matcher
  readonly #not: boolean
  /** Undefined: every host. */
  readonly #hosts: ReadonlySet<string> | undefined
  /** A single name is compared in place. */
  readonly #onlyHost: Uint8Array | undefined
  readonly #hostRegex: Regex | undefined
  readonly #paths: PathRules | undefined
  readonly #tests: RequestTests | undefined
  readonly #values: readonly { template: TextTemplate; test: (text: string) => boolean; not: boolean }[]
  /** It has conditions on ports, values or pools. */
  readonly #hasMore: boolean

  /** @param respond the rule's response. As in a route, the paths of a refusal match more spellings. */
  constructor(plan: ConditionPlan & { readonly not?: boolean }, matcher: Matcher, respond?: RespondPlan) {
    const { exactHosts, hostSuffixes, hostRegex, values } = plan
    this.#plan = plan
    this.#matcher = matcher
    this.#not = plan.not === true
    this.#hosts = exactHosts.length + hostSuffixes.length + hostRegex.length === 0 ? undefined : new Set(exactHosts)
    this.#onlyHost =
      exactHosts.length === 1 && hostSuffixes.length + hostRegex.length === 0 ? ascii(exactHosts[0]!) : undefined
    this.#hostRegex = hostRegex === '' ? undefined : regexOf(hostRegex, true)
    const paths = new PathRules({ ...plan, respond: this.#not ? undefined : respond }, matcher.mode, ascii)
    this.#paths = paths.matchesAll ? undefined : paths
    this.#tests = RequestTests.of(plan, ascii, matcher.cache.valuesOf)
    this.#values = values.map((one) => ({ template: new TextTemplate(one.name), test: testOf(one), not: one.not }))
    this.#hasMore = plan.ports.length + values.length > 0 || plan.poolHealth !== undefined
  }

  /** @returns a text: it cannot be decided, and the request gets this error */
  holds(view: RequestView): boolean | RuleError {
    const not = this.#not
    const { head, client } = view
    if (this.#hosts !== undefined && !this.#matchesHost(view)) return not
    if (this.#paths !== undefined) {
      const { path } = view
      if (path === undefined) return 'bad-request'
      if ((this.prefixLength = this.#paths.match(path)) < 0) return not
    }
    if (this.#tests?.match(head, head.buffer, client.address, this.#matcher.clients) === false) return not
    const matches = !this.#hasMore || this.#matchesMore(view)
    return typeof matches === 'string' ? matches : matches !== not
  }

  #matchesHost(view: RequestView): boolean {
    const { buffer, hostStart, hostEnd } = view.head
    if (this.#onlyHost !== undefined)
      return equalsIgnoreCase(buffer, hostStart, nameEnd(buffer, hostStart, hostEnd), this.#onlyHost)
    const { host } = view
    if (this.#hosts!.has(host) || hasSuffix(host, this.#plan.hostSuffixes)) return true
    return this.#hostRegex?.test(buffer, hostStart, nameEnd(buffer, hostStart, hostEnd)) === true
  }

  #matchesMore({ scope }: RequestView): boolean | RuleError {
    const { ports, poolHealth } = this.#plan
    if (ports.length > 0 && !ports.includes(scope.endpoints.destinationPort)) return false
    for (const { template, test, not } of this.#values) {
      const text = template.text(scope)
      if (text === undefined) return 'bad-request'
      if (test(text) === not) return false
    }
    return poolHealth === undefined || (this.#matcher.poolHealth(poolHealth) ?? 'no-member-available')
  }
}
