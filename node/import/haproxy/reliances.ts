/** What other programs use of an HAProxy: its logs, its admin socket and its statistics page. Pure. */
import type { Draft } from '../draft/draft.ts'
import type { Section } from './lines.ts'
import type { Proxy } from './model.ts'

export function noteReliances(sections: readonly Section[], draft: Draft): void {
  for (const line of sections.flatMap(({ lines }) => lines)) {
    const [keyword = '', first = '', second = ''] = line.words
    if (/^(error-)?log-format(-sd)?$/.test(keyword)) draft.rely('logFormat', keyword, line)
    else if (keyword === 'log' && first !== 'global') draft.relyOnLog(`log ${first}`, line)
    else if (keyword === 'stats' && first === 'socket') draft.rely('adminSocket', `stats socket ${second}`, line)
    else if (keyword === 'stats' && /^(enable|uri|auth)$/.test(first)) draft.rely('statistics', `stats ${first}`, line)
    else if (line.words.includes('prometheus-exporter')) draft.rely('statistics', 'prometheus-exporter', line)
  }
}

/**
 * Responds with 404 at the statistics URL. Monitors keep requesting it with their password, which no member may get.
 * As in HAProxy, any `stats` line enables the page, and its URI is a prefix that is tested after the `http-request` rules.
 */
export function closeStatsPage({ stats, rules, isHttp }: Proxy): void {
  const uri = stats.findLast(({ words }) => words[1] === 'uri')
  const line = uri ?? stats[0]
  if (line === undefined || !isHttp) return
  const prefix = uri?.words[2] ?? '/haproxy?stats'
  const condition = ['if', '{', prefix.includes('?') ? 'url_beg' : 'path_beg', '--', prefix, '}']
  rules.legacy.push({ line, action: ['return', 'status', '404'], condition })
}
