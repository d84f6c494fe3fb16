/** Commands on the connection, events and the log. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import {
  asInteger,
  asString,
  constant,
  constantOf,
  quote,
  simple,
  statement,
  stringOperand,
  unsupported,
  type Code,
} from '../values/code.ts'
import type { Scope } from '../values/scope.ts'
import { bothSides, clientSide, during, splitOptions, taking, type Commands } from './command.ts'

const refuse = during(bothSides, (scope) => {
  scope.decides = true
  scope.differs(irulesMessages.refusal())
  return statement('flow.isRefused = true')
})

/** For an effect that a trial with another spelling of the path must not repeat. */
const once = (text: string, { triesSpellings }: Scope): Code =>
  statement(triesSpellings ? `if (!flow.trial) ${text}` : text)

const withHandshake = [...bothSides, 'CLIENTSSL_HANDSHAKE']
const clientAddress = (): Code => simple('string', 'request.clientAddress')
const clientPort = (): Code => simple('integer', 'request.clientPort')
const virtualName = during(bothSides, ({ site }) => constant(site.virtualName))

export const trafficCommands: Commands = {
  'IP::client_addr': during(withHandshake, clientAddress),
  'IP::remote_addr': during(clientSide, clientAddress),
  'IP::local_addr': during(clientSide, ({ site }) =>
    /^(0\.0\.0\.0|::)$/.test(site.address) ? unsupported() : constant(site.address),
  ),
  'TCP::client_port': during(withHandshake, clientPort),
  'TCP::remote_port': during(clientSide, clientPort),
  'TCP::local_port': during(clientSide, ({ site }) => constant(String(site.port || unsupported()))),
  'IP::addr': taking(1, 3, ([left, operator, right]) => {
    if (operator === undefined && left!.text === 'request.clientAddress') return left!
    const hasRouteDomain = [left, right].some((side) => /%[1-9]/.test(side?.constant ?? ''))
    if (hasRouteDomain || !['equals', 'eq'].includes(constantOf(operator))) unsupported()
    return simple('boolean', `sameNetwork(${asString(left)}, ${asString(right)})`)
  }),
  'PROFILE::exists clientssl': during(clientSide, ({ site }) => simple('boolean', String(site.tls))),
  'SSL::cipher version': during(['CLIENTSSL_HANDSHAKE', 'HTTP_REQUEST'], () => simple('string', 'clientTlsVersion()')),
  'STATS::incr': taking(2, 3, ([profile, field, amount = constant('1')], scope) => {
    scope.requireEvent(...bothSides)
    const name = `${constantOf(profile)}.${constantOf(field)}`.replaceAll(/[^\w.-]/g, '_')
    if (name.length > 63 || !/^\d+$/.test(constantOf(amount))) unsupported()
    return once(`haechi.count(${quote(name)}, ${asInteger(amount)})`, scope)
  }),
  virtual: virtualName,
  'virtual name': virtualName,
  'clock seconds': during(bothSides, () => simple('integer', 'Math.floor(Date.now() / 1000)')),
  'clock clicks': taking(1, 1, ([unit]) =>
    constantOf(unit) === '-milliseconds' ? simple('integer', 'Date.now()') : unsupported(),
  ),

  drop: refuse,
  discard: refuse,
  reject: refuse,

  event(args, scope) {
    scope.requireEvent(...bothSides)
    const [, event = scope.event, action, all] =
      /^(?:([A-Z_]+) )?(enable|disable)( all)?$/.exec(args.map(constantOf).join(' ')) ?? unsupported()
    scope.disablesEvents = true
    scope.differs(irulesMessages.perRequest())
    const flags = (all === undefined ? [event] : withHandshake).map((name) => `flow.disabled.${name} = `)
    return statement(`${flags.join('')}${action === 'disable'}`)
  },
  log(args, scope) {
    const [, ...rest] = splitOptions(args, ['-noname'], 1)
    if (rest.length > 3) unsupported()
    if (rest.length === 3 || scope.event === 'RULE_INIT') scope.differs(irulesMessages.logDestination())
    if (scope.event === 'RULE_INIT') return statement(`void ${stringOperand(rest.at(-1))}`)
    const facility = rest.at(-2)?.constant ?? ''
    const level = /\.(err|crit|alert|emerg)/.test(facility) ? 'error' : facility.includes('.warn') ? 'warn' : 'log'
    return once(`console.${level}(${asString(rest.at(-1))})`, scope)
  },
}
