/** The WAF filter: engine processes inspect each request (`node/features/waf/README.md`). */
import type { FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { settingsOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { blockFilter } from './block.ts'
import { detectFilter } from './detect.ts'
import { Guard } from './guard.ts'
import { blocks } from '../../../config/values/guards.ts'

export const waf: FilterFactory = (context) => {
  const settings = settingsOf(context, 'waf')
  if (settings === undefined) return undefined
  const guard = new Guard(context, settings)
  return { ...(blocks(settings) ? blockFilter(guard) : detectFilter(guard)), rules: [guard.rule] }
}
