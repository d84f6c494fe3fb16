/** ACL tests of how a TCP connection begins: with TLS or not, and with which ALPN protocols. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Source } from '../draft/draft.ts'
import type { Scope } from './model.ts'
import { compare, constant, type Test, type Tested } from './patterns.ts'

/** The fetches that need a tls-passthrough listener. */
export const helloFetch = /^(req[._]ssl_(alpn|hello_type|ver)$|(req\.)?payload\(0,)/

/** @returns undefined: it is another test, or cannot be translated */
export function helloTest(
  name: string,
  argument: string,
  test: Test,
  scope: Scope,
  source: Source,
): Tested | undefined {
  const { isPassthrough, isNotTls = false, isHttp, bind } = scope
  if (name === 'ssl_fc_alpn' && !isHttp)
    return alpnTest(test, scope, (bind.tls?.['alpn'] as string[] | undefined) ?? [])
  if (!isPassthrough) return undefined
  const fetch = name.replace(/^req[._]/, '')
  if (isNotTls && /^ssl_(sni|alpn|hello_type|ver)$/.test(fetch)) return []
  switch (fetch) {
    case 'ssl_hello_type':
      return test.how === 'found' ? constant(true) : compare(1, test.values)
    case 'ssl_ver':
      return test.how === 'found' || /^(gt [0-2]|ge [1-3]|[1-3]:4?)$/.test(test.values.join(' '))
        ? constant(true)
        : undefined
    case 'ssl_alpn':
      return alpnTest(test, scope)
    case 'proto_http':
      return isNotTls || test.values.length > 0 ? undefined : []
    case 'payload':
      if (
        !argument.startsWith('0,') ||
        !/^(bin 535348\w*|(str|beg) SSH\S*)$/.test(`${test.how} ${test.values.join(' ')}`)
      )
        return undefined
      if (!isNotTls) return []
      if (scope.decidesAccess === true) return undefined
      scope.draft.note('differs', source, haproxyMessages.sshAssumed())
      return constant(true)
    default:
      return undefined
  }
}

/** @param negotiable the protocols of a bind that terminates TLS */
function alpnTest(
  { how, values, ignoresCase }: Test,
  { decidesAccess }: Scope,
  negotiable?: readonly string[],
): Tested | undefined {
  // Real clients offer no other protocol that contains one of these.
  const isWhole =
    how === 'str' ||
    (/^(sub|beg)$/.test(how) && !decidesAccess && values.every((value) => /^(h2|http\/1\.1|acme-tls\/1)$/.test(value)))
  if (!isWhole || values.length > 16) return undefined
  const fold = (text: string): string => (ignoresCase ? text.toLowerCase() : text)
  const alpn = negotiable?.filter((name) => values.map(fold).includes(fold(name))) ?? [
    ...new Set([...values, ...values.map(fold)]),
  ]
  return alpn.length === 0 ? [] : [{ alpn }]
}
