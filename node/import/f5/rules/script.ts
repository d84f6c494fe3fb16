/** Hands the iRules that routes cannot express to the script translation. */
import type { Part, Source } from '../../draft/draft.ts'
import type { Context, Virtual } from '../file/context.ts'
import { entryOf, valueOf, type F5Object } from '../file/objects.ts'
import { poolFor } from '../pools/pools.ts'
import { translateRules } from '../scripts/translate.ts'
import { dataGroupOf, mapOf } from './data-groups.ts'
import { statementsOf, testsOf, type Block } from './program.ts'
import { sourceAt } from './tcl-values.ts'

function ifileText(ifile: F5Object | undefined, { config, files }: Context): string | undefined {
  const path = valueOf(config.find('sys file ifile', valueOf(ifile, 'file-name') ?? '', ifile), 'cache-path') ?? ''
  if (!/^\/config\/filestore\/files_d\/[\w.-]+_d\/ifile_d\/:[\w:.-]+$/.test(path)) return undefined
  const read = files.read(path)
  const text = typeof read === 'string' ? undefined : read[0]?.text
  return text?.includes('PRIVATE KEY-----') === false ? text : undefined
}

/** @returns fields of the listener */
export function scriptOf(rules: readonly F5Object[], virtual: Virtual, context: Context): Part {
  const { object, address, port, protocol } = virtual
  const defaultPool = valueOf(object, 'pool')
  /** A name is relative to its iRule. If the iRules disagree about it, it is not resolved. */
  const candidates = (type: string, name: string): string[] => {
    const found = new Set(rules.flatMap((rule) => context.config.find(type, name, rule)?.name ?? []))
    return found.size === 0 ? [name] : [...found]
  }
  const poolVariant = (name: string, settings: Part = {}): string | undefined => {
    const [path, other] = candidates('ltm pool', name)
    const pool = other === undefined ? context.config.find('ltm pool', path!, object) : undefined
    return (
      pool &&
      poolFor(pool.name, object, { ...virtual, poolSettings: { ...virtual.poolSettings, ...settings } }, context)
    )
  }
  const { source, problems, differences } = translateRules(
    rules.map(({ name, body = '', line }) => ({ name, text: body, line })),
    {
      virtualName: object.name,
      address,
      port,
      tls: protocol === 'https',
      ...(defaultPool !== undefined && { defaultPool }),
      timeZone: valueOf(context.config.all('sys ntp').at(-1), 'timezone'),
      pool: poolVariant,
      ...((entryOf(object, 'policies')?.entries ?? []).length === 0 && { poolVariant }),
      poolNames: () => context.config.all('ltm pool').map(({ name }) => name),
      members: (pool) => (context.draft.pools.find(({ name }) => name === pool)?.['members'] ?? []) as Part[],
      ifile(name) {
        const [path, other] = candidates('ltm ifile', name)
        return other === undefined ? ifileText(context.config.find('ltm ifile', path!, object), context) : undefined
      },
      dataGroup(name) {
        const [path, other] = candidates('ltm data-group', name)
        const group = other === undefined ? dataGroupOf(path!, object, context) : undefined
        return group && { ...group, map: (match) => mapOf(group, match, context) }
      },
    },
  )
  const at = (rule: string, line: number): Source => sourceAt(rules.find(({ name }) => name === rule) ?? object, line)
  for (const { rule, line, message } of problems) context.lock(at(rule, line), message)
  for (const { rule, line, message } of differences) context.note('differs', at(rule, line), message)
  return source === undefined ? {} : { scripts: [context.add('scripts', rules[0]!.name, { source })] }
}

/**
 * A BIG-IP applies policies between CLIENT_ACCEPTED and HTTP_REQUEST. A script runs before a route's edits instead, and
 * a target that it changes selects the route again. The test is by text, and errs towards a conflict.
 */
export function conflictsWithScript(policies: readonly Block[], rules: readonly F5Object[]): boolean {
  const text = rules
    .map(({ body }) => body)
    .join('\n')
    .toLowerCase()
  const rewrites = /http::(uri|path|query|host)[ \t]+[^\s\]]|(replace|insert)\s+["{]?host\b/.test(text)
  const early = text
    .split(/\bwhen\s+(?=[a-z]+_)/)
    .filter((part) => part.startsWith('client_accepted'))
    .join('\n')
  return statementsOf(policies).some((statement) => {
    if (statement.kind === 'rewrite') return /http::(uri|path|query|request)|host/.test(text)
    if (statement.kind === 'header')
      return text.includes(statement.name.toLowerCase()) || /http::header\s+(\w+\s+)?(names|"?[$[])/.test(text)
    if (statement.kind === 'forwardedFor' || statement.kind === 'forwardedProto') return text.includes('x-forwarded-')
    if (statement.kind === 'reply') return /drop|discard|reject|tcp::close/.test(early)
    if (statement.kind === 'pool') return /\bpool\b/.test(early) || text.includes('lb::server')
    return rewrites && testsOf(statement).length > 0
  })
}
