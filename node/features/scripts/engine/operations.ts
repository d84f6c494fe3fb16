/** The host functions that `prelude.ts` calls. This is everything that a script can do outside its sandbox. */
import { scriptLimits } from '../limits.ts'
import * as check from './arguments.ts'
import type { ScriptHeaders, ScriptHost, ScriptResponse } from './host.ts'
import { GuestError, printable } from './quickjs.ts'
import type { ScriptRun } from './run.ts'

type Result = string | number | null | void
type Operation = (run: ScriptRun, first: string, second: string, third: string) => Result

const bodiless = [101, 204, 205, 304]

function hostIn(run: ScriptRun, phase: 'onRequest' | 'onResponse'): ScriptHost {
  if (run.phase !== phase) throw new Error(`this is possible only during ${phase}`)
  return run.host
}

function writable(run: ScriptRun, side: string): ScriptHeaders {
  return side === 'request' ? hostIn(run, 'onRequest').requestHeaders : hostIn(run, 'onResponse').responseHeaders
}

function reply(run: ScriptRun, response: ScriptResponse): void {
  if (run.phase !== 'onResponse') hostIn(run, 'onRequest')
  // The first stays, so that a missing `return` cannot turn a refusal into something else.
  run.reply ??= response
}

const ofRequest: Record<string, Operation> = {
  method: ({ host }) => host.method,
  url: ({ host }) => `${host.scheme}://${host.authority || 'localhost'}${host.path}${host.query && '?'}${host.query}`,
  path: ({ host }) => host.path,
  query: ({ host }) => host.query,
  host: ({ host }) => host.authority.replace(/\.?(:\d*)?$/, '').toLowerCase(),
  target: ({ host }) => host.target,
  authority: ({ host }) => host.authority,
  tlsVersion: ({ host }) => host.tlsVersion,
  clientPort: ({ host }) => host.clientPort,
  clientAddress: ({ host }) => host.clientAddress,
  listener: ({ host }) => host.listener,
  route: ({ host }) => host.route,
  setTarget(run, part, value) {
    const host = hostIn(run, 'onRequest')
    if (part === 'path') host.path = check.target(value).replaceAll('?', '%3F')
    else if (part === 'query') host.query = check.escapeUrl(value.replace(/^\?/, '')).replaceAll('#', '%23')
    else if (part === 'target') host.target = check.target(value)
    else if (part === 'host' || part === 'authority') host.authority = check.authority(value)
    else throw new Error(`${part} is read-only`)
  },
  cookie: ({ host }, name) => host.requestHeaders.cookie(name),

  requestHeader: ({ host }, name) => host.requestHeaders.get(name.toLowerCase()),
  responseHeader: (run, name) => hostIn(run, 'onResponse').responseHeaders.get(name.toLowerCase()),
  headers: (run, side) =>
    JSON.stringify((side === 'request' ? run.host.requestHeaders : writable(run, side)).entries()),
  headerValues(run, side, name) {
    const entries = (side === 'request' ? run.host.requestHeaders : writable(run, side)).entries(name.toLowerCase())
    return JSON.stringify(entries.map(([, value]) => value))
  },
  appendHeader: (run, side, name, value) =>
    writable(run, side).append(check.writableName(name), check.headerValue(value)),
  deleteHeader: (run, side, name) => writable(run, side).delete(check.writableName(name)),
  setHeader(run, side, name, value) {
    const [headers, validName, validValue] = [writable(run, side), check.writableName(name), check.headerValue(value)]
    headers.delete(validName)
    headers.append(validName, validValue)
  },

  usePool: (run, pool, member) => hostIn(run, 'onRequest').usePool(pool, member),
  setPersistenceKey: (run, key) => hostIn(run, 'onRequest').setPersistenceKey(key),
  respond: (run, status, headers, body) =>
    reply(run, { status: check.integer(status, 'the status', 200, 599), headers: check.headerList(headers), body }),
  redirect(run, status, location) {
    if (!/^30[12378]$/.test(status)) throw new Error('the status of a redirect must be 301, 302, 303, 307 or 308')
    reply(run, { status: Number(status), headers: [['location', check.escapeUrl(location)]], body: '' })
  },
  readBody: (run, limit) => run.wait((done) => hostIn(run, 'onRequest').readBody(check.bodyLimit(limit), done)),
  fetch: (run, options, headers, body) =>
    run.wait((done) =>
      hostIn(run, 'onRequest').fetch(check.subrequest(options, headers, body), (result) =>
        done(result instanceof Error ? result : `${JSON.stringify([result.status, result.headers])}\n${result.body}`),
      ),
    ),

  status: (run) => hostIn(run, 'onResponse').status,
  setStatus(run, value) {
    const host = hostIn(run, 'onResponse')
    if (Number(value) === host.status) return
    const status = check.integer(value, 'the status', 200, 599)
    if (bodiless.includes(status) || bodiless.includes(host.status))
      throw new Error(`the status cannot change from ${host.status} to ${status}; use respond()`)
    host.status = status
  },
  transformText(run, limit) {
    hostIn(run, 'onResponse')
    run.transformLimit = check.bodyLimit(limit, scriptLimits.bodyBytes)
  },
  setBody: (run, text) => void (run.body = text),

  lookup: ({ host }, map, key) => host.lookup(map, key) ?? null,
  members: ({ host }, pool) => JSON.stringify(host.members(pool)),
  log: ({ host, script }, level, text) =>
    host.log(script.name, level === 'warn' || level === 'error' ? level : 'info', printable(text, 1000)),
  count({ host, script }, name, text) {
    const amount = Number(text)
    if (!/^[\w.-]{1,63}$/.test(name)) throw new Error('the name of a counter has 1 to 63 letters, digits, _, . or -')
    if (!(amount >= 0 && amount <= Number.MAX_SAFE_INTEGER)) throw new Error('the amount must be a number from 0')
    host.count(script.name, name, amount)
  },

  useState: (run) => void (run.hasState = true),
  suspend: (run) => run.suspend(),
  finish: (run) => run.finish(undefined),
  fail: (run, text, stack) => run.finish(new GuestError(text, stack).failure),
}

/** These need no request, so they also work at the top level of a script. */
const general: Record<string, Operation> = {
  parseUrl: (_run, url, base) => new URL(url, base || undefined).href,
  urlPart: (_run, url, part) => new URL(url)[urlPart(part)],
  setUrlPart: (_run, url, part, value) => Object.assign(new URL(url), { [urlPart(part)]: value }).href,
  parseQuery: (_run, query) => JSON.stringify([...new URLSearchParams(query)]),
  formatQuery: (_run, json) => new URLSearchParams(JSON.parse(json) as [string, string][]).toString(),
}

function urlPart(name: string): 'href' {
  if (!/^(href|origin|protocol|username|password|host|hostname|port|pathname|search|hash)$/.test(name))
    throw new Error('unknown part of a URL')
  return name as 'href'
}

const { argumentBytes, bodyBytes } = scriptLimits
const largerArguments: Record<string, number> = { respond: bodyBytes, fetch: bodyBytes, setBody: 2 * bodyBytes }

export const operations = Object.entries({ ...ofRequest, ...general }).map(([name, perform]) => ({
  name,
  perform,
  needsRun: name in ofRequest,
  maxBytes: largerArguments[name] ?? argumentBytes,
}))
