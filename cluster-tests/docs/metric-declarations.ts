/**
 * Finds the name, type and help text of every metric. A scrape shows only the features that are in use, so the
 * declarations are read from the source. Metrics with computed names come from a sample page.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { metricsText } from '../../node/observe/metrics/metrics.ts'
import { metricsInput } from '../release/metrics-input.ts'

export interface Declaration {
  readonly name: string
  readonly type: string
  readonly help: string
  /** The text of the declaring file. A metric with a computed name has none. */
  readonly source?: string
}

/** A page with most metrics of the core. */
export const samplePage: string = metricsText(metricsInput)

/** A name and its help text, as arguments of a call or in a table of counters. */
const declaration = /(?:\b(gauge|counter|histogram)(?:\(|',)\s*)?'(haechi_\w+)',\s*'([^'\n]+\.)'/g

/** Throws if the file writes a metric whose declaration cannot be read. */
export function declarationsIn(file: string, source: string): Declaration[] {
  const found = [...source.matchAll(declaration)].map(([, type, name, help]): Declaration => {
    if (type === undefined && !name!.endsWith('_total')) throw new Error(`${file}: the type of ${name} is unknown`)
    return { name: name!, type: type ?? 'counter', help: help!, source }
  })
  if (found.length === 0 && !/\b(gauge|counter|histogram)(\(|',)/.test(source)) return []
  for (const [, name] of source.matchAll(/['`](haechi_[^'`]*)['`],/g)) {
    const isKnown = name!.includes('${')
      ? new RegExp(`TYPE ${name!.replaceAll(/\$\{.*?\}/g, '[a-z]+')} `).test(samplePage)
      : found.some((one) => one.name === name)
    if (!isKnown) throw new Error(`${file}: ${name} needs a literal name, followed by a literal help sentence`)
  }
  return found
}

/** By metric name. */
export function declaredMetrics(): Map<string, Declaration> {
  const directory = join(import.meta.dirname, '../../node')
  const sampled = [...samplePage.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\w+)/gm)].map(
    ([, name, help, type]): Declaration => ({ name: name!, type: type!, help: help! }),
  )
  const literal = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|\/(testing|console)\//.test(file))
    .flatMap((file) => {
      const bytes = readFileSync(join(directory, file))
      return bytes.includes('haechi_') ? declarationsIn(file, bytes.toString()) : []
    })
  return new Map([...sampled, ...literal].map((one) => [one.name, one]))
}
