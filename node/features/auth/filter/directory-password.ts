/**
 * Keeps directory passwords from members, because such a password also opens everything else in a company. Members get
 * `Authorization` with the user name alone: applications read the name there, and shared caches see a private request.
 */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import { Verdict, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { FieldKind } from '../../../traffic/proxy/http/message/head.ts'
import { basicGuard } from './basic.ts'
import type { GuardFactory } from './core/gate.ts'

const authorization = ascii('authorization')
const writtenName = ascii('Authorization')
const wwwAuthenticate = ascii('www-authenticate')
const schemeLength = 'Basic '.length

/** It outlasts a reroute, also to a route without the guard. */
const password = new ExchangeSlot<'checked' | 'withheld'>()

export const ldapGuard: GuardFactory = (context, gate) => {
  const authenticate = basicGuard(context, gate).onRequestHead!
  return {
    onRequestHead(exchange, head) {
      password.set(exchange, 'checked')
      return authenticate(exchange, head)
    },
  }
}

/** It follows the header edits, with which an operator removes the header, or passes the password on. */
export const directoryPassword: FilterFactory = ({ listener, runtime }) => {
  if (listener.plan.auth?.providers.some(({ type }) => type === 'ldap') !== true) return undefined
  const hint = `a member asks for the LDAP password, which listener ${listener.plan.name} withholds; if the application needs it, set Authorization to \${header.authorization} in headers.setRequest`
  return {
    onRequestHead(exchange, head) {
      const field = password.get(exchange) === undefined ? -1 : head.find(authorization)
      if (field < 0 || field >= head.ownFrom || head.kinds[field] !== FieldKind.keep) return Verdict.continue
      const credentials = Buffer.from(head.valueAt(field).slice(schemeLength), 'base64')
      head.remove(field)
      head.add(writtenName, ascii(`Basic ${credentials.toString('base64', 0, credentials.indexOf(':') + 1)}`))
      password.set(exchange, 'withheld')
      return Verdict.continue
    },
    onResponseHead(exchange, head) {
      if (head.status === 401 && password.get(exchange) === 'withheld' && head.find(wwwAuthenticate) >= 0)
        runtime.failures.add(hint)
    },
  }
}
