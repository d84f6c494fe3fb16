/** Variables in header values and redirect targets: `$name` or `${name}`, and `$$` for a dollar sign. Pure. */

/** docs/headers.md says what each one holds. */
export const variableNames = [
  'client_ip',
  'client_port',
  'host',
  'http_host',
  'scheme',
  'port',
  'server_ip',
  'request_id',
] as const
export type VariableName = (typeof variableNames)[number]

export const maxVariablesPerValue = 8

export type TemplatePart = { readonly text: string } | { readonly variable: VariableName }

export type Template =
  | { readonly ok: true; readonly parts: readonly TemplatePart[] }
  | { readonly ok: false; readonly error: string }

/** Splits a value into literal text and variables. */
export function parseTemplate(value: string): Template {
  const parts: TemplatePart[] = []
  let variables = 0
  for (const [whole, braced, bare] of value.matchAll(/\$\$|\$\{(\w*)\}|\$(\w*)|[^$]+/g)) {
    const name = braced ?? bare
    const variable = variableNames.find((known) => known === name)
    if (name === undefined) parts.push({ text: whole === '$$' ? '$' : whole })
    else if (variable === undefined) {
      return {
        ok: false,
        error: `has the unknown variable ${JSON.stringify(whole)}; write "$$" for a dollar sign, or use one of: ${variableNames.join(', ')}`,
      }
    } else if (++variables > maxVariablesPerValue)
      return { ok: false, error: `has more than ${maxVariablesPerValue} variables` }
    else parts.push({ variable })
  }
  return { ok: true, parts }
}
