/** `http-response replace-header Set-Cookie` rules that add flags to all cookies, or to one by name. Pure. */
import { given, type Part } from '../draft/draft.ts'

/** `(.*)`, or the look-ahead for the cookies that lack the flag which is added. */
function matchesAll(from: string, added: string): boolean {
  const lacking = /^\(\^\(\(\?!(?:\(\?i\))?(\w+)\)\.\)\*\$\)$/.exec(from)?.[1]
  return /^\^?\(\.[*+]\)\$?$/.test(from) || lacking?.toLowerCase() === added.replace(/^; ?/, '').toLowerCase()
}

/** The name in `^(NAME=.*)` to `\1`, or in `^NAME=(.*)` to `NAME=\1`. */
function nameOf(from: string, prefix: string): string | undefined {
  const [, inside, outside] = /^\^?(?:\(\^?([\w.-]+)=|([\w.-]+)=\()\.[*+]\)\$?$/.exec(from.replaceAll('\\.', '.')) ?? []
  return prefix === '' ? inside : prefix === `${outside}=` ? outside : undefined
}

/**
 * @returns undefined: the rule does something else. Otherwise a function from the `rewriteResponse` of the earlier
 * rules to the changed fields
 */
export function cookieFlagsOf(from: string, to: string, level = 8): ((old?: Part) => Part) | undefined {
  const [, prefix = '', added] =
    /^([\w.-]+=)?\\1((?:; ?(?:secure|httponly|samesite=(?:lax|strict|none)))+);?$/i.exec(to) ?? []
  if (added === undefined) return undefined
  const secure = /secure/i.test(added) || undefined
  const httpOnly = /httponly/i.test(added) || undefined
  const sameSite = /samesite=(\w+)/i.exec(added)?.[1]!.toLowerCase()
  const flags = given({ secure, httpOnly, sameSite })
  // A named cookie does not get the flags for all cookies, so its entry repeats them.
  if (prefix === '' && matchesAll(from, added)) {
    return (old = {}) => {
      const cookieFlags = (old['cookieFlags'] as Part[] | undefined)?.map((one) => ({ ...one, ...flags }))
      return given({ cookieSecure: secure, cookieHttpOnly: httpOnly, cookieSameSite: sameSite, cookieFlags })
    }
  }
  const name = nameOf(from, prefix)
  if (name === undefined || level < 8) return undefined
  return (old = {}) => {
    const named = (old['cookieFlags'] as Part[] | undefined) ?? []
    const own = named.find((one) => String(one['name']).toLowerCase() === name.toLowerCase())
    const shared = given({
      secure: old['cookieSecure'],
      httpOnly: old['cookieHttpOnly'],
      sameSite: old['cookieSameSite'],
    })
    const cookieFlags = [...named.filter((one) => one !== own), { name, ...shared, ...own, ...flags }]
    return { cookieFlags }
  }
}
