/** Parses and filters log lines for display. Pure. */
import { parseJson } from '../../base/json/parse.ts'
import type { LogLevel } from './log.ts'
import type { LogLine } from '../schemas.ts'

export type { LogLine }

/** An absent field matches every line. */
export interface LogFilter {
  /** The lowest level. */
  readonly level?: LogLevel
  readonly component?: string
  /** Words that must all occur in the line, ignoring case. */
  readonly text?: string
}

const levels: readonly LogLevel[] = ['debug', 'info', 'warn', 'error']

/** A line of this node's own log (`log.ts`); undefined when it is none. */
export function readLogLine(json: string): LogLine | undefined {
  const value = parseJson(json) as Record<string, unknown> | undefined
  if (value === undefined) return undefined
  const { time, level, name, msg, pid: _pid, ...more } = value
  const known = levels.find((one) => one === level)
  if (known === undefined) return undefined
  const fields = Object.entries(more)
    .map(([field, item]) => `${field}=${JSON.stringify(item)}`)
    .join(' ')
  return {
    atEpochMs: Date.parse(String(time)) || null,
    level: known,
    component: String(name),
    text: String(msg ?? ''),
    fields,
  }
}

export const accessLine = (text: string): LogLine => ({
  atEpochMs: null,
  level: null,
  component: 'access',
  text,
  fields: '',
})

export function logMatcher({ level, component, text = '' }: LogFilter): (line: LogLine) => boolean {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '')
  const least = level === undefined ? 0 : levels.indexOf(level)
  return (line) => {
    if (line.level !== null && levels.indexOf(line.level) < least) return false
    if (component !== undefined && line.component !== component) return false
    if (words.length === 0) return true
    const all = `${line.text} ${line.fields}`.toLowerCase()
    return words.every((word) => all.includes(word))
  }
}
