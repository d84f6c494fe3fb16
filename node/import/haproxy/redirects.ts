/** `redirect` and `http-request redirect`. Pure. */
import { constantOf, escapeDollars } from '../draft/templates.ts'
import { given, headerFault, type Part } from '../draft/draft.ts'
import { readFormat, targetOf } from './expressions.ts'
import { matching } from './formula.ts'
import type { Line } from './lines.ts'
import { isFailure, noteUnsupported, unsupported, type Effect, type Scope } from './model.ts'

const plainForm = new RegExp(
  String.raw`^(https?)://(?:([a-z0-9](?:[a-z0-9.-]*[a-z0-9])?(?::[1-9]\d{0,4})?)|\$\{http_host\})` +
    String.raw`(?:(/(?!/)[!"%->@-~]*)|\$\{(request_uri)\})$`,
)

/** The fields of a redirect. Those for scheme, host and path are preferred, because they are easier to edit. */
function fieldsOf(location: string, { flow }: Scope): Part {
  const [, scheme, host, path, kept] = plainForm.exec(location) ?? []
  if (scheme === undefined || flow.changed.has('path')) return { location, keepQuery: false }
  return given({ scheme, host, path, keepQuery: kept === 'request_uri' ? undefined : false })
}

/** The reverse of `fieldsOf`. */
export function locationOf(redirect: Part): string {
  const { location, scheme, host = '${http_host}', path = '${request_uri}' } = redirect as Record<string, string>
  return location ?? `${scheme}://${host}${path}`
}

/** The part of the request that `prefix` and `scheme` keep. */
function keptTarget(options: ReadonlySet<string>, scope: Scope): string {
  const kept = options.has('drop-query') ? '${raw_path}' : targetOf(scope)
  if (!options.has('append-slash')) return kept
  // HAProxy appends the slash to the whole location, even after a query.
  const entries = [{ suffix: '/', value: '' }]
  return `${kept}\${map.${scope.draft.map('missing-slash', { key: kept, default: '/', entries })}}`
}

/** @param args the words after `redirect` */
export function redirectEffect(args: readonly string[], line: Line, scope: Scope): Effect {
  let [kind, value, status] = ['', '', 302]
  const options = new Set<string>()
  const responseRules: Part[] = []
  for (let i = 0; i < args.length; i++) {
    const word = args[i]!
    if (['location', 'prefix', 'scheme'].includes(word)) [kind, value] = [word, args[++i] ?? '']
    else if (word === 'code') status = Number(args[++i])
    else if (['drop-query', 'append-slash', 'ignore-empty'].includes(word)) options.add(word)
    else if (word === 'set-cookie' || word === 'clear-cookie') {
      const cookie = `${args[++i]}; path=/;${word === 'set-cookie' ? '' : ' Max-Age=0;'}`
      if (headerFault('Set-Cookie', cookie, 'response') !== undefined) noteUnsupported(scope.draft, line, word)
      else responseRules[0] = { setHeader: { name: 'Set-Cookie', value: escapeDollars(cookie) } }
    } else return { kind: 'block', why: unsupported(word) }
  }
  const lost = { kind: 'block', why: unsupported(['redirect', kind, value].join(' ')) } as const
  if (kind === '' || ![301, 302, 303, 307, 308].includes(status)) return lost
  if (line.hasVariables === true && value.includes('$')) return lost
  // Only `http-request redirect` takes a log-format string.
  const sample = line.words[0] === 'redirect' ? { template: escapeDollars(value) } : readFormat(value, scope, line)
  if (isFailure(sample)) return { kind: 'block', why: sample }
  const { template } = sample
  if (kind === 'scheme' && template !== 'http' && template !== 'https') return lost
  const start = kind === 'scheme' ? `${template}://\${http_host}` : template === '/' ? '' : template
  const location = kind === 'location' ? template : start + keptTarget(options, scope)
  if (location === '') return options.has('ignore-empty') ? { kind: 'none' } : lost
  if (!/^([/$?]|[a-z][a-z0-9+.-]*:\/\/)[!-~]*$/.test(location)) return lost
  const outcome = { base: `redirect-${line.line}`, redirect: { status, ...fieldsOf(location, scope) }, responseRules }
  const mayBeEmpty = options.has('ignore-empty') && constantOf(location) === undefined
  return { kind: 'reply', outcome, ...(mayBeEmpty ? { onlyFor: matching({ values: [{ value: location }] }) } : {}) }
}
