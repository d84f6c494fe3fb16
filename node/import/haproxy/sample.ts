/** The value of an HAProxy expression as a template, and the syntax of expressions. Pure. */

export interface Sample {
  /** Variables are always written with braces. */
  readonly template: string
  /** A request may have no such value. The template is then empty. */
  readonly isOptional?: boolean | undefined
  /** `lower` is still to be applied. Only a comparison or a lookup can do that. */
  readonly isLowered?: boolean | undefined
  /** The template for comparisons, if it is another: see `normalized`. */
  readonly compared?: string | undefined
  /** The cookies and parameters that it comes from. */
  readonly inputs?: readonly (readonly [kind: 'cookie' | 'query', name: string])[] | undefined
  /** All values that it can have, if they are known. */
  readonly values?: readonly string[] | undefined
}

export interface Call {
  readonly name: string
  readonly args: readonly string[]
}

export const absent: Sample = { template: '', isOptional: true, values: [] }

/**
 * A sample in the form in which routes see the request. Otherwise another spelling of a host or path could pass a deny
 * rule and still match the route behind it.
 * @param texts what it is compared with; the port is kept if one of them may name it
 */
export function normalized(sample: Sample, texts: readonly string[]): Sample {
  const keepsPort = texts.some((text) => /^[^/]*(?<!\(\??|\|):/.test(text))
  const template = ((keepsPort ? undefined : sample.compared) ?? sample.template)
    .replaceAll('${request_uri}', '${path}${is_args}${query}')
    .replaceAll('${raw_path}', '${path}')
  return { ...sample, template: keepsPort ? template : template.replaceAll('${http_host}', '${host}') }
}

/** The fetch and the converters of `name(a,"b"),name`. undefined: it is malformed. */
export function callsOf(expression: string): Call[] | undefined {
  if (expression.length > 2000) return undefined
  const found = [...expression.matchAll(/([\w.-]+)(?:\(((?:"[^"]*"|'[^']*'|[^"')])*)\))?(?:,|$)/gy)]
  if (found.length === 0 || found.map(([text]) => text).join('') !== expression) return undefined
  return found.map(([, name = '', list = '']) => ({
    name,
    args: [...(list && `${list},`).matchAll(/((?:"[^"]*"|'[^']*'|[^"',])*),/g)].map(([, text]) =>
      text!.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'),
    ),
  }))
}
