/** Places every pair of samples: on one route, on a listener and its route, and on both sides of a `rewrite.last`. */
import { Listener } from '../../node/config/schema/document.ts'
import { samples, type Fields } from './samples.ts'

export interface Case {
  readonly title: string
  /** The names of its samples. */
  readonly names: readonly string[]
  /** The sample that is on the listener; empty: none. */
  readonly listener: string
  readonly path: string
  readonly routes: readonly Fields[]
}

const actions = ['pool', 'pools', 'respond', 'redirect', 'static']
/** Validation refuses these fields beside the sample. */
const needPool = [
  'poolMap',
  'mirror',
  'retries',
  'rewriteResponse',
  'rewriteRedirects',
  'cache',
  'maxRequestBodyBytes',
  'requestBuffering',
]
const refusedBeside: Readonly<Record<string, readonly string[]>> = {
  respond: [...needPool, 'rewrite', 'replace'],
  deny: [...needPool, 'rewrite', 'replace', 'scripts'],
  redirect: [...needPool, 'rewrite', 'replace', 'scripts', 'maintenance'],
  static: needPool,
}
/** The number of random combinations of a cache and three more samples. */
const largerCases = 100

const keysOf = (name: string): string[] => Object.keys(samples[name]!.fields)

/** A route has one value of these fields, which also replaces that of the listener. */
function overlap(names: readonly string[]): boolean {
  const keys = names.flatMap(keysOf).filter((key) => key !== 'scripts' && key !== 'headers')
  return new Set(keys.map((key) => (actions.includes(key) ? 'action' : key))).size < keys.length
}

function fitOneRoute(names: readonly string[]): boolean {
  const keys = names.flatMap(keysOf)
  return !overlap(names) && !names.some((name) => refusedBeside[name]?.some((other) => keys.includes(other)))
}

function merge(first: Fields, second: Fields): Fields {
  const merged = { ...first }
  for (const [key, value] of Object.entries(second)) {
    const own = first[key]
    merged[key] =
      own === undefined ? value : Array.isArray(own) ? own.concat(value) : merge(own as Fields, value as Fields)
  }
  return merged
}

function routeOf(names: readonly string[]): Fields {
  const fields = names.map((name) => samples[name]!.fields).reduce(merge)
  return actions.some((key) => key in fields) ? fields : { ...fields, pool: 'web' }
}

const fitsListener = (name: string): boolean =>
  keysOf(name).length > 0 && keysOf(name).every((key) => key in Listener.properties && key !== 'pool')

/** Guards and scripts. Only the last route's body limit counts, and validation warns about an earlier one. */
const actsBeforeReroute = (name: string): boolean =>
  keysOf(name).includes('scripts') || (samples[name]!.refuses !== undefined && name !== 'bodyLimit')

export function casesOf(all: readonly string[], random: () => number): Case[] {
  const cases: Case[] = []
  const add = (title: string, names: string[], routes: Fields[], listener = ''): void => {
    const id = `c${cases.length}`
    const leaving = { paths: [`/${id}/first`], rewrite: { target: `/${id}/page`, last: true } }
    const named = routes.map((route, i) => ({
      name: `${id}-${i}`,
      paths: [`/${id}`],
      ...route,
      ...(i < routes.length - 1 && leaving),
    }))
    cases.push({ title, names, listener, path: `/${id}/${routes.length > 1 ? 'first' : 'page'}`, routes: named })
  }
  const onOneRoute = (...names: string[]): void => {
    if (fitOneRoute(names)) add(names.join(' + '), names, [routeOf(names)])
  }
  for (const [i, first] of all.entries()) {
    onOneRoute(first)
    for (const second of all.slice(i + 1)) onOneRoute(first, second)
    for (const second of all.filter((name) => name !== first)) {
      const pair = [first, second]
      if (fitsListener(first) && !overlap(pair))
        add(`${first} (listener) + ${second}`, pair, [routeOf([second])], first)
      if (actsBeforeReroute(first))
        add(`${first} (earlier route) + ${second}`, pair, [samples[first]!.fields, routeOf([second])])
    }
  }
  const pick = (from: readonly string[]): string => from[Math.floor(random() * from.length)]!
  const caches = all.filter((name) => keysOf(name).includes('cache'))
  for (const end = cases.length + largerCases; cases.length < end;)
    onOneRoute(...new Set([pick(caches), pick(all), pick(all), pick(all)]))
  return cases
}
