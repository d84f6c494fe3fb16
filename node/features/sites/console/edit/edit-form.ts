/** The values of the form that edits a site, and the request that they make. Pure. */
import type { EditBody, PathRule, SiteSettings } from '../../api-schemas.ts'
import { wordsIn } from '../data/lists.ts'

export const ruleKinds = ['servers', 'pool', 'redirect', 'status'] as const

export interface RuleRow {
  readonly id: number
  readonly path: string
  readonly kind: (typeof ruleKinds)[number]
  readonly value: string
  /** Empty: the path is forwarded as it is. */
  readonly prefix: string
  readonly isNew: boolean
  /** Of a redirect. A new target keeps them. */
  readonly options?: Pick<PathRule, 'permanent' | 'keepPath'>
}

export interface EditValues {
  readonly hosts: string
  /** `keep`, `stored=NAME` or `acme=ACCOUNT`. */
  readonly certificate: string
  readonly rules: readonly RuleRow[]
  readonly bypass: readonly string[]
}

export function valuesOf({ hosts, rules }: SiteSettings): EditValues {
  const rows = rules.map((rule: PathRule, id) => {
    const kind = ruleKinds.find((one) => one in rule)!
    const options = { permanent: rule.permanent === true, keepPath: rule.keepPath === true }
    return {
      id,
      options,
      path: rule.path,
      kind,
      value: String(rule[kind]),
      prefix: rule.replacePrefix ?? '',
      isNew: false,
    }
  })
  return { hosts: hosts.join(' '), certificate: 'keep', rules: rows, bypass: [] }
}

export const forwards = ({ kind }: RuleRow): boolean => kind === 'servers' || kind === 'pool'

function ruleOf(row: RuleRow, old: EditValues): PathRule {
  const { path, kind, value, prefix } = row
  const hasNewPrefix = forwards(row) && prefix.trim() !== (old.rules.find((one) => one.path === path)?.prefix ?? '')
  if (value.trim() === '') return { path }
  return {
    path,
    [kind]: kind === 'servers' ? wordsIn(value) : kind === 'status' ? Number(value) : value.trim(),
    ...(kind === 'redirect' && row.options),
    ...(hasNewPrefix && { replacePrefix: prefix.trim() || path }),
  }
}

/** @param choice as in `EditValues` */
export function certificateOf(choice: string): Pick<EditBody, 'certificate' | 'acme'> {
  const [source, name = ''] = choice.split('=')
  return source === 'stored' ? { certificate: name } : source === 'acme' ? { acme: { account: name } } : {}
}

/** Has only what the user has changed. */
export function editBodyOf(old: EditValues, { hosts, certificate, rules, bypass }: EditValues): EditBody {
  return {
    ...(hosts !== old.hosts && { hosts: wordsIn(hosts) }),
    ...certificateOf(certificate),
    rules: rules
      .filter((row) => !old.rules.includes(row) && row.path + row.value !== '')
      .map((row) => ruleOf(row, old)),
    removeRules: old.rules.map(({ path }) => path).filter((path) => !rules.some((row) => row.path === path)),
    bypass: [...bypass],
  }
}
