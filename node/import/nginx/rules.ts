/** The rewrite phase of nginx as ordered rules, for steps that work on the result of earlier ones. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { given, type Part } from '../draft/draft.ts'
import { fieldsOf, type Entry, type RouteMatch } from '../draft/route-match.ts'
import { conditionOf } from './conditions.ts'
import { expand, readsOf, type Context } from './context.ts'
import { descendants, type Directive } from './lines.ts'
import { pathAsValue, portable } from './patterns.ts'
import { lock, lockedName } from './scope.ts'
import { assignedName, hasSettings, replyOf, rewriteOf, skipCondition, stepsOf, type State } from './steps.ts'
import { isStable, templateOf } from './variables.ts'

/** Conditions that must all hold. */
type When = readonly RouteMatch[]

export const isSet = (name: string, equals: string): RouteMatch => ({ values: [{ value: `\${var.${name}}`, equals }] })

/** The rules of a server, which run before routing, or those of a location. */
export class RuleList {
  readonly rules: Part[] = []
  /** The responses of a server that need a route, for their headers or filters. */
  readonly replies: Entry[] = []
  /** Some requests pass the rules and get the content of the block. */
  isOpen = false
  /** Replaces everything else, if a step that all requests pass cannot be translated. */
  locked: Entry[] | undefined
  #state: State
  /** The variables that are read after a pattern has set them. */
  readonly #reads: ReadonlySet<string>
  #mayReroute = false

  constructor(steps: readonly Directive[], state: State) {
    this.#state = state
    const lines = [...descendants(steps), ...state.scope.lines]
    this.#reads = readsOf(lines.filter(({ name }) => name !== 'rewrite'))
    this.#store(state.context, new Map(), [], [])
    if (!this.#run(steps, [], true)) return
    this.isOpen = true
    if (this.#mayReroute) this.#mark('is-rewritten', '', [isSet('is-rewritten', '1')], 'reroute')
  }

  /** The state for what follows the rules. */
  get state(): State {
    return this.#state
  }

  #update(changes: Partial<Context>): void {
    this.#state = { ...this.#state, context: { ...this.#state.context, ...changes } }
  }

  #add(when: When, action: Part): void {
    const tests = when.map((match) => fieldsOf(pathAsValue(match))).filter((test) => Object.keys(test).length > 0)
    this.rules.push(given({ ...(tests.length > 1 ? { allOf: tests } : tests[0]), ...action }))
  }

  #mark(name: string, value: string, when: When, next?: string): void {
    this.#add(when, { setVariable: { name, value }, next })
  }

  /** A value that is the same wherever it is read needs no rule. @param value expanded */
  #assign(name: string, value: string, when: When): void {
    const { context, arrival } = this.#state
    const before =
      context.variables.get(name) ?? (/^(arg|http|cookie)_/.test(name) || context.tables.has(name) ? `$${name}` : '')
    const templateFor = (text: string): string | undefined => templateOf(text, { ...context, isInRule: true })
    const exit = this.rules.findIndex((rule) => 'stop' in rule || ('setPath' in rule && rule['next'] === 'stop'))
    const isCertain = exit < 0 && when.flatMap(Object.keys).length === 0
    const [template, initial] = [templateFor(value), isCertain ? '' : templateFor(before)]
    const isKnown = isCertain && isStable(value) && value.length <= 2048
    let result = isKnown ? value : `\${${arrival === undefined ? 'listener' : 'route'}__${name}}`
    if (template === undefined || initial === undefined) result = isKnown ? value : '${unknown}'
    else if (!isKnown || context.site!.carried.has(name)) {
      // Requests that leave the list early need the previous value too.
      if (!isCertain && initial !== `\${var.${name}}`)
        this.rules.splice(exit < 0 ? Infinity : exit, 0, { setVariable: { name, value: initial } })
      this.#mark(name, template, when)
    }
    this.#update({ variables: new Map(context.variables).set(name, result) })
  }

  /**
   * Saves the values that are new since `before`, because later rules may change what they are read from.
   * @param found the pattern has matched; if not, named groups keep their values
   */
  #store({ variables }: Context, before: Context['variables'], when: When, found: When): void {
    for (const [name, value] of variables) {
      if (value === before.get(name) || value.endsWith(`__${name}}`)) continue
      if (/\D/.test(name)) this.#assign(name, value, [...when, ...found])
      else if (this.#reads.has(name)) this.#assign(name, value, when)
    }
  }

  #reply([entry]: readonly Entry[], when: When): void {
    const { respond, redirect, ...settings } = entry!.action
    const isLock = entry!.base === lockedName
    if (isLock && when.flatMap(Object.keys).length === 0) this.locked = [entry!]
    if (this.#state.arrival !== undefined || (Object.keys(settings).length === 0 && entry!.base === ''))
      return this.#add(when, { description: isLock ? lockedName : undefined, respond, redirect })
    const number = String(this.replies.length + 1)
    this.#mark('reply-number', number, when, 'stop')
    this.replies.push({ ...entry!, match: isSet('reply-number', number) })
  }

  /** @param endsBlock no step follows these @returns whether a request can get past them */
  #run(steps: readonly Directive[], when: When, endsBlock: boolean): boolean {
    for (const [at, step] of steps.entries()) {
      const isLast = endsBlock && at === steps.length - 1
      if (step.name === 'if') this.#conditional(step, isLast)
      else if (step.name === 'rewrite') this.#rewrite(step, when, isLast)
      else if (step.name === 'set') this.#set(step, when)
      else {
        if (step.name === 'break') this.#add(when, { stop: true })
        else this.#reply(replyOf(step, this.#inRule()), when)
        this.isOpen ||= step.name === 'break'
        return false
      }
    }
    return true
  }

  #inRule(): State {
    return { ...this.#state, context: { ...this.#state.context, isInRule: true } }
  }

  #set(step: Directive, when: When): void {
    const { context, arrival } = this.#inRule()
    const name = assignedName(step, context)
    const text = expand(step.args[1] ?? '', context.variables)
    if (name !== 'args') return this.#assign(name, text, when)
    const value = templateOf(text, context)
    // Replacing the query can be a guard: it may remove parameters that clients must not send.
    if (value === undefined) this.#reply(lock(context.draft, step, nginxMessages.unsupportedVariableInValue()), when)
    else this.#add(when, { setQuery: { value } })
    this.#update({ isRewritten: arrival !== undefined })
  }

  #conditional(step: Directive, isLast: boolean): void {
    const { context } = this.#inRule()
    const condition = conditionOf(step, context)
    const body = stepsOf(step.block)
    if ('code' in condition) {
      const skipped = skipCondition(step, condition, this.#state)
      if (Array.isArray(skipped)) return this.#reply(skipped, [])
      this.#state = skipped
      return
    }
    const { match, matched, unmatched } = condition
    if (match === 'never') return
    if (hasSettings(step)) return this.#reply(lock(context.draft, step, nginxMessages.notCombinable()), [match])
    let when = Object.keys(match).length === 0 ? [] : [match]
    // A step of the body may change what the condition reads.
    if (when.length > 0 && (body.length > 1 || /\$\d|\(\?/.test(step.args.join()))) {
      this.#mark('if-result', '', [])
      this.#mark('if-result', '1', when)
      when = [isSet('if-result', '1')]
    }
    if (step.args.some((word) => word.startsWith('!~'))) this.#store(unmatched, context.variables, [], [])
    else this.#store(matched, context.variables, [], when)
    this.#run(body, when, isLast)
  }

  #rewrite(step: Directive, when: When, isLast: boolean): void {
    const { context, arrival } = this.#state
    const { match, matched, regex, target, flag } = rewriteOf(step, this.#inRule())
    if (typeof target !== 'string') return this.#reply(target, [...when, match])
    this.#store(matched, context.variables, when, [match])
    const reroutes = arrival !== undefined && (flag === 'last' || (flag === '' && isLast))
    const next = reroutes ? 'reroute' : flag === '' ? undefined : 'stop'
    if (arrival !== undefined && next === undefined) {
      if (!this.#mayReroute) this.#mark('is-rewritten', '', [])
      this.#mark('is-rewritten', '1', [...when, match])
      this.#mayReroute = true
    }
    if (context.site!.hasInternal) this.#mark('is-internal', '1', [...when, match])
    const isRaw = context.isRaw === true || target === '$request_uri'
    const pattern = isRaw ? { regex: portable(step.args[0]!) } : { regex, normalize: true }
    this.#add(when, { setPath: { ...pattern, value: target }, next })
    this.isOpen ||= next === 'stop'
    this.#update({ isRewritten: arrival !== undefined, isRaw })
  }
}
