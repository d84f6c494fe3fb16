/** The values of the form that edits a site, and the request that they make. Pure. */
import type { EditBody, SiteSettings } from '../../api-schemas.ts'
import { wordsIn } from '../data/lists.ts'

export interface EditValues {
  readonly hosts: string
  /** `keep`, `stored=NAME` or `acme=ACCOUNT`. */
  readonly certificate: string
}

export const valuesOf = ({ hosts }: SiteSettings): EditValues => ({ hosts: hosts.join(' '), certificate: 'keep' })

/** @param choice as in `EditValues` */
export function certificateOf(choice: string): Pick<EditBody, 'certificate' | 'acme'> {
  const [source, name = ''] = choice.split('=')
  return source === 'stored' ? { certificate: name } : source === 'acme' ? { acme: { account: name } } : {}
}

/** Has only what the user has changed. */
export function editBodyOf(old: EditValues, { hosts, certificate }: EditValues): EditBody {
  return { ...(hosts !== old.hosts && { hosts: wordsIn(hosts) }), ...certificateOf(certificate) }
}
