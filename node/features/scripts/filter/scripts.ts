/** Two filters, because requests reach scripts before fixed responses, and responses reach them before compression. */
import { fieldRule } from '../../../traffic/proxy/filters/core/rule.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { Filter, FilterContext, FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import type { ListenerPlan } from '../../../traffic/proxy/route/table.ts'
import type { Preload } from '../../../traffic/proxy/runtime/preload.ts'
import { isEngineLoaded } from '../engine/sandbox.ts'
import { Script } from '../engine/script.ts'
import { ScriptedExchange, type RouteScripts } from './scripted-exchange.ts'
import { workerScriptsOf } from './worker-scripts.ts'
import { filtersNamed, type Owner } from '../../../config/filters/resolve.ts'

const slot = new ExchangeSlot<ScriptedExchange>()

function namesOf({ applied }: FilterContext): string[] {
  return [...new Set(filtersNamed(applied, 'scripts').flatMap(({ settings }) => settings))]
}

export const scripts: FilterFactory = (context) => {
  const names = namesOf(context)
  if (names.length === 0) return undefined
  const ownerOf = (name: string): Owner =>
    filtersNamed(context.applied, 'scripts').find(({ settings }) => settings.includes(name))!.owner
  const rules = names.map((name) => fieldRule(context, ownerOf(name), 'scripts', name))
  const route: RouteScripts = { context, worker: workerScriptsOf(context.runtime), names, rules }
  return {
    rules,
    choosesPool: true,
    onRequestHead(exchange, head) {
      const scripted = slot.get(exchange) ?? new ScriptedExchange(route, exchange, head)
      slot.set(exchange, scripted)
      return scripted.enterRoute(route, head)
    },
  }
}

/** It outlasts a change of route, because the next route may be from a newer table that has no scripts. */
const ending: Filter = {
  requestBody: (exchange, head, next) => slot.get(exchange)?.trailerFilter(head, next),
  onFinish: (exchange) => slot.get(exchange)?.end(),
}

const responseHooks: Filter = {
  choosesPool: true,
  onResponseHead: (exchange, head) => slot.get(exchange)?.onResponse(head),
  responseBody(exchange, _head, next) {
    const stage = slot.get(exchange)?.responseText
    if (stage !== undefined) stage.next = next
    return stage
  },
  ...ending,
  onReroute: () => ending,
}

const hasScripts = new WeakMap<ListenerPlan, boolean>()

function usesScripts(plan: ListenerPlan): boolean {
  if (!hasScripts.has(plan))
    hasScripts.set(
      plan,
      plan.siteNeeds?.filters.includes('scripts') === true ||
        [plan, ...plan.routes].some(({ settings }) => settings.scripts !== undefined),
    )
  return hasScripts.get(plan)!
}

/** On every route of a listener with scripts, because a script may send its request to any of them. */
export const scriptResponses: FilterFactory = (context) =>
  usesScripts(context.listener.plan) || namesOf(context).length > 0 ? responseHooks : undefined

/** Compiles QuickJS with a script of its own. A configured script takes memory, so it is loaded at its first request. */
export const preloadScriptEngine: Preload = (listeners) => {
  if (!isEngineLoaded() && listeners.some(usesScripts)) new Script('warm-up', 'export function onRequest() {}').open()
}
