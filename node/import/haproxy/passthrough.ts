/** TCP frontends that inspect the ClientHello, and their clients that send none. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { alternativesOf, testsOf } from './conditions.ts'
import { helloFetch } from './hello-tests.ts'
import { isEverything } from './formula.ts'
import { isFailure, type Phase, type Proxy, type Scope } from './model.ts'
import { entriesOf } from './routes.ts'

/** Whether the ClientHello decides anything in a section. Rules that only accept do not. */
export function readsHello(proxy: Proxy): boolean {
  if (proxy.section.lines.some(({ words }) => words.some((word) => /req[._]ssl_sni/.test(word)))) return true
  const { backend, server, content } = proxy.rules
  return [
    ...backend,
    ...server,
    ...(content.at(-1)?.action[0] === 'accept' ? content.filter(({ action }) => action[0] !== 'accept') : content),
  ]
    .flatMap(({ condition }) => alternativesOf(condition.slice(1)).flat())
    .map((term) => testsOf(term, { proxy, isHttp: false }))
    .some((tests) => !isFailure(tests) && tests.some(([fetch = '']) => helloFetch.test(fetch)))
}

/** The backend of the clients that do not begin with TLS. @param guards rule sets that became access lists */
export function backendWithoutTls(scope: Scope, guards: readonly Phase[]): Proxy | undefined {
  const { draft, frontend } = scope
  const entries = entriesOf(
    { ...scope, isNotTls: true },
    guards.filter((phase) => phase !== 'content'),
  )
  if (entries.every(({ outcome }) => outcome.backend === undefined)) return undefined
  const { match, outcome } = entries[0]!
  if (isEverything(match) && (outcome.rate ?? outcome.ban) === undefined) return outcome.backend
  return void draft.note('differs', frontend.section.head, haproxyMessages.passthroughOnlyTls())
}
