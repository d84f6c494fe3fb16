/** Values with nginx's variables as templates. Pure. */
import { nginxVariables } from '../../config/values/nginx-variables.ts'
import { captureMap, captureTemplate } from './captures.ts'
import { expand, readsOf, type Context } from './context.ts'
import type { Directive } from './lines.ts'
import { mapOf } from './maps.ts'

export type Variables = Pick<
  Context,
  'draft' | 'tables' | 'variables' | 'captures' | 'maps' | 'budget' | 'isRewritten' | 'isInRule' | 'isRaw'
> & {
  /** Collects the names of the variables that are read, also through maps. */
  readonly reads?: Set<string> | undefined
  /** The number of maps that the value is inside of. */
  readonly depth?: number
}

const ofTarget = /^((document_)?uri|(is_)?args|query_string|arg_.*)$/

/** Whether an expanded value stays the same while a request is rewritten. */
export const isStable = (value: string): boolean =>
  !/\$\{(?!host\}|(?:http|cookie|remote|request|server|ssl)_)/.test(value)

/** Whether one of the lines reads the path or the query, also through a map. */
export function readsTarget(lines: readonly Directive[], { tables }: Variables): boolean {
  const names = readsOf(lines)
  // The loop also visits the names that it adds.
  for (const name of names) {
    const table = tables.get(name)
    if (table !== undefined) for (const input of readsOf([table, ...(table.block ?? [])])) names.add(input)
  }
  return [...names].some((name) => ofTarget.test(name))
}

/** Unlike `${query.NAME}` and `${cookie.NAME}`, nginx ignores the case of the name and does not decode the value. */
function namedValue(kind: 'arg' | 'cookie', name: string, { draft, reads }: Variables): string {
  const [subject, regex] =
    kind === 'arg'
      ? [reads === undefined ? '$raw_query' : '$query', `(?i)(?:^|&)${name}=([^&]*)`]
      : ['${header.cookie}', `(?i)(?:^|[;,]) *${name} *= *([^;]*)`]
  return captureMap({ subject, regex, group: 1 }, draft, `${kind}_${name}`)
}

/** The name of Haechi's variable for one of nginx. */
function variableOf(name: string, context: Variables): string | undefined {
  const { draft, tables } = context
  context.reads?.add(name)
  if (tables.has(name)) return mapOf(tables.get(name)!, context, templateOf)
  // A route is selected before its rules run.
  const isTooEarly = context.reads !== undefined && context.isInRule !== true
  if (isTooEarly && (name.startsWith('route__') || (context.isRewritten && ofTarget.test(name)))) return undefined
  if (/^(route|listener)__/.test(name)) return name.replace(/^[a-z]+__/, 'var.')
  if (name === 'uri' && context.isRaw) return 'raw_path'
  if (nginxVariables.has(name)) return nginxVariables.get(name)
  if (name === 'proxy_add_x_forwarded_for') {
    const key = '${header.x-forwarded-for}'
    const entries = [{ exact: '', value: '$client_ip' }]
    context.reads?.add('remote_addr')
    return `map.${draft.map(name, { key, default: `${key}, $client_ip`, variables: true, entries })}`
  }
  const [, kind, field = ''] = /^([a-z]+)_(\w+)$/.exec(name) ?? []
  switch (kind) {
    case 'http':
      return `header.${field.replaceAll('_', '-')}`
    case 'cookie':
      return context.reads === undefined ? `cookie.${field}` : namedValue(kind, field, context)
    case 'arg':
      return namedValue(kind, field, context)
    case 'group':
      return /^\d$/.test(field) ? field : undefined
    case 'capture':
      return captureTemplate(Number(field), context)
    default:
      return undefined
  }
}

/** A value with Haechi's variables in place of nginx's; undefined: one has no counterpart. */
export function templateOf(text: string, context: Variables): string | undefined {
  let isKnown = true
  const template = expand(text, context.variables).replace(
    /\$(?:\{(\w+)\}(?=(\w)?))?/g,
    (_, name?: string, following?: string) => {
      if (name === undefined) return '$$'
      const variable = variableOf(name, context) ?? ''
      isKnown &&= variable !== ''
      return following === undefined && /^\w+$/.test(variable) ? `$${variable}` : `\${${variable}}`
    },
  )
  return isKnown ? template : undefined
}

/** `templateOf` for a value that selects a route. */
export function testedTemplateOf(text: string, context: Context): string | undefined {
  const reads = new Set<string>()
  const template = templateOf(text, { ...context, reads })
  if (template !== undefined) for (const name of reads) context.testedValues.add(name)
  return template
}

/** `templateOf` for an expanded URL or path. @param keepsQuery the query is appended, as `rewrite` does */
export function urlTemplateOf(url: string, context: Variables, keepsQuery = false): string | undefined {
  const plain = url
    .replace(/\$\{is_args\}\$\{(?:args|query_string)\}$/, '?${args}')
    .replace(/(?<=\?.*)\$\{request_uri\}/, '${raw_request_uri}')
  return templateOf(keepsQuery ? `${plain}${plain.includes('?') ? '&' : '?'}\${args}` : plain, context)
}
