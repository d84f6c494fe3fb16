/** Converts between plain text and templates, in which `$` starts a variable. Pure. */

export const escapeDollars = (text: string): string => text.replaceAll('$', '$$$$')

/** The text of a template; undefined: it has variables. */
export function constantOf(template: string): string | undefined {
  return template.replaceAll('$$', '').includes('$') ? undefined : template.replaceAll('$$', '$')
}
