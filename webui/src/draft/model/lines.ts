/** Lists of the document as lines of text, one entry a line, for fields in which an operator types them. Pure. */
import type { Route } from '../../../../node/api/contract/types.ts'

export type ValueRule = NonNullable<Route['match']>['query'][number]
export interface NamedValue {
  readonly name: string
  readonly value: string
  readonly secret?: string
  readonly variables?: boolean
  readonly append?: boolean
  readonly omitEmpty?: boolean
  readonly membersOnly?: boolean
  readonly statuses?: string[]
}
export interface Replacement {
  readonly from: string
  readonly to: string
}

/** `name`, `name = value`, `name ^= prefix`, `name ~ regex`; a leading `!` negates the rule. `[secret] name = value` is sealed. */
export function ruleLines(rules: readonly ValueRule[]): string {
  return rules
    .map(({ name, equals, prefix, regex, secret, not }) => {
      if (secret !== undefined) return `[secret] ${not ? '!' : ''}${name} = ${secret}`
      const test =
        equals !== undefined
          ? ` = ${equals}`
          : prefix !== undefined
            ? ` ^= ${prefix}`
            : regex !== undefined
              ? ` ~ ${regex}`
              : ''
      return `${not ? '!' : ''}${name}${test}`
    })
    .join('\n')
}

export function rulesOf(text: string): ValueRule[] {
  return lines(text).map((line) => {
    const [, secret, not, name = '', operator, value = ''] =
      /^(\[secret\]\s*)?(!?)\s*(.+?)(?:\s+(=|\^=|~)(?:\s+(.*))?)?$/.exec(line) ?? []
    const rule = { name, not: not === '!' }
    // With another operator, the empty secret makes validation refuse the line.
    if (secret !== undefined) return { ...rule, secret: operator === '=' ? value : '' }
    if (operator === '=') return { ...rule, equals: value }
    if (operator === '^=') return { ...rule, prefix: value }
    return operator === '~' ? { ...rule, regex: value } : rule
  })
}

type TemplateRule = Omit<ValueRule, 'name'> & { readonly value: string }

/** As `ruleLines`, with a template in place of the name. */
export function templateRuleLines(rules: readonly TemplateRule[]): string {
  return ruleLines(rules.map(({ value, ...rule }) => ({ name: value, ...rule })))
}

export function templateRulesOf(text: string): TemplateRule[] {
  return rulesOf(text).map(({ name, ...rule }) => ({ value: name, ...rule }))
}

/** `Name: value`, as in a request. With `append`, `secret`, `membersOnly`, `variables: false` (`[literal]`), `statuses` and `omitEmpty`: `+ [secret members 2xx] Name?: value`. */
export function fieldLines(fields: readonly NamedValue[]): string {
  return fields.map(fieldLine).join('\n')
}

function fieldLine({
  name,
  value,
  secret,
  append,
  statuses = [],
  omitEmpty,
  membersOnly,
  variables,
}: NamedValue): string {
  const words = [
    ...(secret === undefined ? [] : ['secret']),
    ...(variables === false ? ['literal'] : []),
    ...(membersOnly === true ? ['members'] : []),
    ...statuses,
  ]
  const condition = words.length === 0 ? '' : `[${words.join(' ')}] `
  return `${append === true ? '+ ' : ''}${condition}${name}${omitEmpty === true ? '?' : ''}: ${secret ?? value}`
}

/** A value that names a variable gets `variables: true`. A line that is in `before` keeps what it was, literal or not. */
export function fieldsOf(text: string, before: readonly NamedValue[] = []): NamedValue[] {
  return lines(text).map((typed) => {
    const append = typed.startsWith('+') && !before.some(({ name }) => typed.startsWith(`${name}:`))
    const line = append ? typed.slice(1).trim() : typed
    const [, condition = '', name = '', optional, value = ''] =
      /^(?:\[([^\]]*)\]\s*)?([^:]*?)(\?)?\s*(?::\s*(.*))?$/s.exec(line) ?? []
    const words = condition.split(/[\s,]+/).filter((word) => word !== '')
    const statuses = words.filter((word) => !['members', 'secret', 'literal'].includes(word))
    const isSecret = words.includes('secret')
    const field = {
      name,
      ...(isSecret ? { value: '', secret: value } : { value }),
      ...(!isSecret &&
        (variable.test(value) ||
          (/\$\d/.test(value) && before.some((other) => other.name === name && other.variables === true))) && {
          variables: true,
        }),
      ...(words.includes('literal') && { variables: false }),
      ...(append && { append }),
      ...(optional !== undefined && { omitEmpty: true }),
      ...(words.includes('members') && { membersOnly: true }),
      ...(statuses.length > 0 && { statuses }),
    }
    return before.find((other) => fieldLine(other) === fieldLine(field)) ?? field
  })
}

/** The variables of node/config/values/variables.ts. A group needs braces, because `$5` is often a price. */
const variable =
  /\$\{?((client|tls|geo|raw)_\w+|decoded_path|host|http_(host|version)|scheme|port|server_ip|request_(id|uri)|method|path|query|is_args)\b|\$\{(\d\}|(header|cookie|map|var|decoded)\.)/

/** One `from to` pair per line, as in nginx. */
export function replacementLines(replacements: readonly Replacement[]): string {
  return replacements.map(({ from, to }) => `${from} ${to}`).join('\n')
}

export function replacementsOf(text: string): Replacement[] {
  return lines(text).map((line) => {
    const [from = '', ...to] = line.split(/\s+/)
    return { from, to: to.join(' ') }
  })
}

/** Non-numeric text stays in the draft, so that validation reports it. */
export function numberOf(text: string): number | undefined {
  const trimmed = text.trim()
  if (trimmed === '') return undefined
  return /^[0-9]{1,15}$/.test(trimmed) ? Number(trimmed) : (trimmed as unknown as number)
}

export function lines(text: string): string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
}
