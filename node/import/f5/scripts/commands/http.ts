/** The request line, the status and local replies. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import { isWritableHeader } from '../../../../features/script-generators.ts'
import { asInteger, asString, compound, quote, simple, statement, unsupported, type Code } from '../values/code.ts'
import type { Scope } from '../values/scope.ts'
import { fixedValue } from '../values/variables.ts'
import { pairsOf, taking, type Commands, type Translator } from './command.ts'

function getter(event: string, type: Code['type'], text: string): Translator {
  return taking(0, 0, (_, scope) => {
    scope.requireEvent(event)
    return simple(type, text)
  })
}

function requestPart(property: string, raw: string, normalized?: string): Translator {
  return taking(0, 1, ([value], scope) => {
    scope.requireEvent('HTTP_REQUEST')
    if (value === undefined) return simple('string', raw)
    if (value.constant === '-normalized') {
      scope.differs(irulesMessages.normalized())
      return simple('string', normalized ?? unsupported())
    }
    if (['target', 'path'].includes(property) && value.constant?.startsWith('/') === false) unsupported()
    return statement(`request.${property} = ${asString(value)}`)
  })
}

function reply(scope: Scope, text: string): Code {
  scope.requireEvent('HTTP_REQUEST', 'HTTP_RESPONSE')
  scope.decides = true
  return statement(text)
}

function ifileContent(file: Code | undefined, scope: Scope): string {
  const name = fixedValue(file, scope)
  const text = scope.site.ifile?.(name)
  if (text === undefined) scope.lock(irulesMessages.missing({ name }))
  return quote(text ?? '')
}

function respond([status, ...args]: readonly Code[], scope: Scope): Code {
  if (!/^[2-5]\d\d$/.test(status?.constant ?? '200')) unsupported()
  let body = "''"
  const headers: string[] = []
  for (const [name, value] of pairsOf(args.filter(({ constant }) => !/^-?noserver$/.test(constant ?? '')))) {
    const key = name.constant?.toLowerCase() ?? unsupported()
    if (key === 'content' || key === '-content') body = asString(value)
    else if (key === 'ifile' || key === '-ifile') body = ifileContent(value, scope)
    else if (['connection', 'content-length', '-version'].includes(key)) scope.differs(irulesMessages.automaticHeader())
    else if (key.startsWith('-') || !isWritableHeader(key)) unsupported()
    else headers.push(`[${name.text}, ${asString(value)}]`)
  }
  // A BIG-IP sends no type, and browsers then recognize HTML by its first tag.
  if (
    /^'(\\[nrt]| )*<(!doctype html|html|head|body|h1|title|p|div)\b/i.test(body) &&
    !headers.some((header) => /^\['content-type'/i.test(header))
  )
    headers.push("['content-type', 'text/html; charset=utf-8']")
  return reply(
    scope,
    `httpRespond(${asInteger(status)}, ${body}${headers.length > 0 ? `, [${headers.join(', ')}]` : ''})`,
  )
}

export const httpCommands: Commands = {
  'HTTP::uri': requestPart('target', 'request.target', 'normalizedUri()'),
  'HTTP::path': requestPart('path', 'rawPath()', 'normalizedPath()'),
  'HTTP::query': requestPart('query', 'request.query', 'uriDecode(request.query)'),
  'HTTP::host': requestPart('authority', 'request.authority'),
  'HTTP::method': getter('HTTP_REQUEST', 'string', 'request.method'),
  'HTTP::username': getter('HTTP_REQUEST', 'string', 'basicCredentials()[0]'),
  'HTTP::password': getter('HTTP_REQUEST', 'string', 'basicCredentials()[1]'),
  'HTTP::status': getter('HTTP_RESPONSE', 'integer', 'response.status'),
  'HTTP::is_redirect': getter('HTTP_RESPONSE', 'boolean', 'isRedirect()'),
  'HTTP::header is_redirect': getter('HTTP_RESPONSE', 'boolean', 'isRedirect()'),
  'HTTP::has_responded': taking(0, 0, () => compound('boolean', 'flow.reply !== undefined')),
  'HTTP::redirect': taking(1, 1, ([location], scope) => reply(scope, `httpRedirect(${asString(location)})`)),
  'HTTP::respond': respond,
  'ifile get': taking(1, 1, ([file], scope) => simple('string', ifileContent(file, scope))),
}
