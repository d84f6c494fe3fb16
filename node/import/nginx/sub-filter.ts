/** `sub_filter` as the `replace` of a route. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Part } from '../draft/draft.ts'
import { expand, type Context } from './context.ts'
import type { Scope } from './scope.ts'
import { templateOf } from './variables.ts'

export const subFilterDirectives = ['sub_filter', 'sub_filter_once', 'sub_filter_types']

export function replaceOf(scope: Scope, context: Context): Part | undefined {
  const rules = scope.all('sub_filter').flatMap((line) => {
    const find = expand(line.args[0] ?? '', context.variables)
    const replacement = templateOf(line.args[1] ?? '', context)
    if (replacement !== undefined && !find.includes('${')) return [{ find, with: replacement }]
    context.draft.note('skipped', line, nginxMessages.unsupportedVariableInValue())
    return []
  })
  if (rules.length === 0) return undefined
  const listed = scope.all('sub_filter_types').flatMap(({ args }) => args.map((type) => type.toLowerCase()))
  const types = listed.includes('*') ? ['*/*'] : [...new Set(['text/html', ...listed])]
  return { rules, types, once: scope.value('sub_filter_once') !== 'off', ignoreCase: true }
}
