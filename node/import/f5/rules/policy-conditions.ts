/** The conditions of a local traffic policy (tmsh reference, `ltm policy`). Throws `Untranslatable`. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import { literal } from '../../draft/route-match.ts'
import type { Entry } from '../file/objects.ts'
import { cidrOf, dataGroupOf } from './data-groups.ts'
import { PolicyWords } from './policy-words.ts'
import { headerVariable, not, Untranslatable, type Condition } from './program.ts'
import type { Scope } from './tcl-values.ts'

const operators = { equals: 'exact', 'starts-with': 'prefix', 'ends-with': 'suffix', contains: 'contains' } as const

export function readPolicyCondition(entry: Entry, scope: Scope): Condition {
  const words = new PolicyWords(entry, false)
  const isNegated = words.take('not') !== undefined
  const ignoreCase = words.take('case-sensitive', 'case-insensitive') !== 'case-sensitive'
  const operator = operators[words.take('equals', 'starts-with', 'ends-with', 'contains') ?? 'equals']
  for (const implied of ['request', 'present', 'external', 'remote', 'all']) words.take(implied)
  const subject = readSubject(words, scope)
  const name = words.value('datagroup')
  const group = name === undefined ? undefined : dataGroupOf(name, scope.owner, scope.context)
  if (name !== undefined && group === undefined)
    throw new Untranslatable(entry, f5RulesMessages.missing({ type: 'ltm data-group', name }))
  let values = group?.records.map(({ key }) => key) ?? words.values
  const header = /^\$\{header\.(.*)\}$/.exec(subject)?.[1]
  let test: Condition
  if (header !== undefined && words.take('exists'))
    test = { kind: 'test', subject, operator: 'header', values: [header] }
  else {
    if ((group === undefined) === (words.values.length === 0)) words.refuse()
    const isAddress = subject === '${client_ip}' && operator === 'exact'
    if (isAddress) {
      words.take('matches')
      words.take('client-accepted')
      values = values.map((value) => cidrOf(value) ?? words.refuse('address'))
    }
    test = {
      kind: 'test',
      subject,
      operator: isAddress ? 'network' : operator,
      values,
      ignoreCase: ignoreCase && !isAddress,
      group: group?.name,
    }
  }
  words.finish()
  return isNegated ? not(test) : test
}

function readSubject(words: PolicyWords, { context, virtual }: Scope): string {
  const name = (): string => /^[\w.-]{1,128}$/.exec(words.value('name') ?? '')?.[0] ?? words.refuse('name')
  const capture = (label: string, regex: string): string =>
    `\${map.${context.add('maps', label, { key: '$request_uri', entries: [{ regex, value: '$1' }] })}}`
  if (words.take('http-host')) return words.take('host') ? '${host}' : '${http_host}'
  if (words.take('http-method')) return '${method}'
  if (words.take('http-header')) return headerVariable(name())
  if (words.take('http-cookie')) return `\${cookie.${name()}}`
  if (words.take('http-referer')) return headerVariable('referer')
  if (words.take('tcp')) {
    if (words.take('address')) return virtual.routeDomain === 0 ? '${client_ip}' : words.refuse('address')
    if (words.take('port')) return words.take('local') ? '${port}' : '${client_port}'
  }
  if (!words.take('http-uri')) words.refuse()
  if (words.take('path')) return '${path}'
  if (words.take('query-string')) return '${query}'
  if (words.take('query-parameter'))
    return capture('query-parameter', `^[^?]*\\?(?:[^&]*&)*?${literal(name())}=([^&]*)`)
  if (words.take('extension')) return capture('extension', '^[^?]*\\.([^./?;]*)(?:[;?]|$)')
  if (!words.take('path-segment')) return '${request_uri}'
  const index = Number(/^[1-9]\d?$/.exec(words.value('index') ?? '')?.[0] ?? words.refuse('index'))
  return capture(`path-segment-${index}`, `^${'/+[^/?]+'.repeat(index - 1)}/+([^/?]*)`)
}
