/** Replaces `include` directives by the files that they name. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { about } from '../../../messages/en/common.ts'
import type { Draft } from '../draft/draft.ts'
import type { Files } from '../draft/files.ts'
import { readDirectives, type Directive } from './lines.ts'

const maxDepth = 10
export const maxFiles = 2000
export const wildcard: RegExp = /[*?[]/
const maxCharacters = 16 * 1024 * 1024

/** Files that nginx, Debian and Certbot install, with what they mean for a proxy. Used when they cannot be read. */
const stockFiles: readonly (readonly [name: RegExp, text: string])[] = [
  [
    /(^|\/)proxy_params$/,
    [
      ['Host', '$http_host'],
      ['X-Real-IP', '$remote_addr'],
      ['X-Forwarded-For', '$proxy_add_x_forwarded_for'],
      ['X-Forwarded-Proto', '$scheme'],
    ]
      .map((header) => `${['proxy_set_header', ...header].join(' ')};`)
      .join(''),
  ],
  [/(^|\/)((fastcgi|uwsgi|scgi)_params|fastcgi\.conf|snippets\/fastcgi-php\.conf)$/, ''],
  [/^\/etc\/letsencrypt\/options-ssl-nginx\.conf$/, ''],
]

/** An `include` that cannot be followed is reported and stays in the result, where it counts as an access rule. */
export function withIncludes(directives: readonly Directive[], files: Files, draft: Draft): Directive[] {
  let count = 0
  let characters = 0
  const follow = (include: Directive, depth: number): Directive[] | Message | string => {
    const [pattern = ''] = include.args
    if (depth >= maxDepth || ++count > maxFiles) return nginxMessages.tooManyIncludes()
    const found = files.read(pattern)
    if (typeof found === 'string') {
      const stock = stockFiles.find(([name]) => name.test(pattern))
      if (stock === undefined) return files.failure ?? found
      draft.note('differs', include, nginxMessages.stockFileAssumed())
      return (readDirectives(stock[1]) as Directive[]).map(({ name, args }) => ({ ...include, name, args }))
    }
    if (found.length === 0) draft.note('needless', include, nginxMessages.includeMatchesNothing())
    const result: Directive[][] = []
    for (const { path, text } of found) {
      characters += text.length
      if (characters > maxCharacters) return nginxMessages.tooManyIncludes()
      const read = readDirectives(text, path, files.environment)
      if (!Array.isArray(read)) return about(path, read)
      result.push(expand(read, depth + 1))
    }
    return result.flat()
  }
  const expand = (block: readonly Directive[], depth: number): Directive[] =>
    block.flatMap((directive) => {
      if (directive.block !== undefined) return [{ ...directive, block: expand(directive.block, depth) }]
      if (directive.name !== 'include') return [directive]
      if (/(^|\/)mime\.types$/.test(directive.args[0] ?? '')) return [{ ...directive, name: 'types' }]
      const included = follow(directive, depth)
      if (Array.isArray(included)) return included
      draft.note('skipped', directive, nginxMessages.includeUnreadable({ cause: included }))
      return [directive]
    })
  return expand(directives, 0)
}
