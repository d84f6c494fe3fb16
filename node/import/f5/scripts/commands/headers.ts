/** `HTTP::header` and `HTTP::cookie`. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import { isWritableHeader } from '../../../../features/script-generators.ts'
import {
  asString,
  compound,
  concatenate,
  constant,
  constantOf,
  quote,
  simple,
  statement,
  unsupported,
  type Code,
} from '../values/code.ts'
import type { Scope } from '../values/scope.ts'
import { possibleValues } from '../values/variables.ts'
import { pairsOf, taking, type Commands, type Translator } from './command.ts'

/** Headers for which a script does not always see the client's value. */
const hidden =
  /^(forwarded|x-forwarded-.*|x-real-ip|x-client-cert-(verified|subject|fingerprint)|(proxy-)?connection|keep-alive|te|upgrade|transfer-encoding)$/i

/** The arguments of a library function that reads a header. */
function read(name: Code, scope: Scope): string {
  const { isInLog } = scope
  if (!isInLog && scope.event === 'HTTP_RESPONSE' && name.constant?.toLowerCase() === 'content-type')
    scope.readsResponseType = true
  scope.defer(() => {
    if (![...(possibleValues(name, scope) ?? [])].some((value) => hidden.test(value.replaceAll('_', '-')))) return
    if (scope.decides && !isInLog) scope.lock(irulesMessages.hiddenHeader())
    else scope.differs(irulesMessages.hiddenHeader())
  })
  return `${scope.headers}, ${asString(name)}`
}

function allNames(scope: Scope): string {
  scope.differs(irulesMessages.headerNames())
  return `headerNames(${scope.headers})`
}

/** Whether the edit does what the proxy does anyway. */
function isAutomatic(name: string, value: Code | undefined, { event, site }: Scope): boolean {
  if (name === 'connection' || name === 'keep-alive') return true
  if (event !== 'HTTP_REQUEST') return false
  if (name === 'x-forwarded-for') return value === undefined || value.text === 'request.clientAddress'
  return (
    name === 'x-forwarded-proto' &&
    (value === undefined || value.constant?.toLowerCase() === (site.tls ? 'https' : 'http'))
  )
}

function edit(name: Code, value: Code | undefined, scope: Scope, code: string): string {
  if (isAutomatic(name.constant?.toLowerCase() ?? '', value, scope)) {
    scope.differs(irulesMessages.automaticHeader())
    return '// Haechi manages this header.'
  }
  scope.defer(() => {
    if (![...(possibleValues(name, scope) ?? [])].every(isWritableHeader)) scope.lock(irulesMessages.readOnlyHeader())
  })
  return code
}

/** Subcommands without a translation, which must not be taken for the name of a header or cookie. */
const otherSubcommands =
  /^(lws|sanitize|is_keepalive|insert_modssl_fields|version|ports|maxage|expires|comment|commenturl|encrypt|decrypt|attribute)$/
const shortForm = (translate: Translator): Translator =>
  taking(1, 1, (args, scope) =>
    otherSubcommands.test(args[0]!.constant ?? '') ? unsupported() : translate(args, scope),
  )

const headerValue = taking(1, 1, ([name], scope) => simple('string', `headerValue(${read(name!, scope)})`))
const cookieValue = taking(1, 2, ([name, value], { headers }) =>
  value === undefined
    ? { ...simple('string', `cookieValue(${headers}, ${asString(name)})`), cookie: name!.constant }
    : statement(`setCookieValue(${headers}, ${asString(name)}, ${asString(value)})`),
)

function cookieAttribute(attribute: string, isFlag: boolean): Translator {
  return taking(2, 2, ([name, value], scope) => {
    scope.requireEvent('HTTP_RESPONSE')
    if (isFlag && !['enable', 'disable'].includes(constantOf(value))) unsupported()
    const text = isFlag
      ? constant(value!.constant === 'enable' ? attribute : '')
      : concatenate([constant(`${attribute}=`), value!])
    return statement(`setCookieAttribute(${asString(name)}, ${quote(attribute.toLowerCase())}, ${asString(text)})`)
  })
}

export const headerCommands: Commands = {
  'HTTP::header': shortForm(headerValue),
  'HTTP::header value': headerValue,
  'HTTP::header values': taking(1, 1, ([name], scope) => simple('list', `headerValues(${read(name!, scope)})`)),
  'HTTP::header exists': taking(1, 1, ([name], scope) =>
    compound('boolean', `headerValues(${read(name!, scope)}).length > 0`),
  ),
  'HTTP::header at': taking(1, 1, ([index], scope) =>
    simple('string', `listIndex(${allNames(scope)}, ${asString(index)})`),
  ),
  'HTTP::header count': taking(0, 1, ([name], scope) =>
    simple('integer', name === undefined ? `${allNames(scope)}.length` : `headerValues(${read(name, scope)}).length`),
  ),
  'HTTP::header names': taking(0, 0, (_, scope) => simple('list', allNames(scope))),
  'HTTP::header insert': taking(2, Infinity, (args, scope) =>
    statement(
      pairsOf(args)
        .map(([name, value]) =>
          edit(name, value, scope, `${scope.headers}.append(${asString(name)}, ${asString(value)})`),
        )
        .join('\n'),
    ),
  ),
  'HTTP::header replace': taking(1, 2, ([name, value = constant('')], scope) => {
    if (name!.constant?.toLowerCase() === 'host' && scope.event === 'HTTP_REQUEST')
      return statement(`request.authority = ${asString(value)}`)
    return statement(
      edit(name!, value, scope, `replaceHeader(${scope.headers}, ${asString(name)}, ${asString(value)})`),
    )
  }),
  'HTTP::header remove': taking(1, 1, ([name], scope) =>
    statement(edit(name!, undefined, scope, `${scope.headers}.delete(${asString(name)})`)),
  ),

  'HTTP::cookie': shortForm(cookieValue),
  'HTTP::cookie value': cookieValue,
  'HTTP::cookie names': taking(0, 0, (_, { headers }) => simple('list', `cookiesOf(${headers}).map(cookieName)`)),
  'HTTP::cookie count': taking(0, 0, (_, { headers }) => simple('integer', `cookiesOf(${headers}).length`)),
  'HTTP::cookie exists': taking(1, 1, ([name], { headers }) =>
    simple('boolean', `cookiesOf(${headers}).map(cookieName).includes(${asString(name)})`),
  ),
  'HTTP::cookie remove': taking(1, 1, ([name], { headers }) =>
    statement(`removeCookie(${headers}, ${asString(name)})`),
  ),
  'HTTP::cookie insert': taking(4, 8, ([nameKey, name, valueKey, value, ...rest], scope) => {
    if (constantOf(nameKey) !== 'name' || constantOf(valueKey) !== 'value') unsupported()
    if (rest.length > 0) scope.requireEvent('HTTP_RESPONSE')
    const attributes = pairsOf(rest).flatMap(([key, text]) =>
      ['path', 'domain'].includes(constantOf(key)) ? [constant(`; ${key.constant}=`), text] : unsupported(),
    )
    return statement(
      `insertCookie(${scope.headers}, ${asString(concatenate([name!, constant('='), value!, ...attributes]))})`,
    )
  }),
  'HTTP::cookie secure': cookieAttribute('Secure', true),
  'HTTP::cookie httponly': cookieAttribute('HttpOnly', true),
  'HTTP::cookie path': cookieAttribute('path', false),
  'HTTP::cookie domain': cookieAttribute('domain', false),
}
