/** Checks across the fields of `listSources`. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import { unknownName } from '../../config/rules/wording.ts'
import { listsMessages } from './messages/en.ts'

const fieldProblem = (field: string, message: Message) => ({ field, ...coded('message', message) })
const protectedUrl = /^(https:|http:\/\/(localhost|127(\.\d+){3}|\[::1\])(:\d+)?(\/|$))/

export const listsRules: FeatureRules = {
  check({ listSources, accessLists = [] }, out) {
    if (listSources === undefined) return
    const lists = new Map(accessLists.map((list) => [list.name, list]))
    const seen = new Set<string>()
    for (const [index, { accessList, authority, urls, select, serverAuthority }] of listSources.entries()) {
      const field = `/listSources/${index}`
      const target = JSON.stringify([accessList, authority])
      if ((accessList === undefined) === (authority === undefined)) out.add(field, listsMessages.oneTarget())
      else if (seen.has(target)) out.add(field, listsMessages.secondSource())
      seen.add(target)
      if (urls.length === 0) out.add(`${field}/urls`, listsMessages.needsUrl())
      if (serverAuthority !== undefined && !urls.some((url) => url.startsWith('https:')))
        out.add(`${field}/serverAuthority`, listsMessages.authorityNeedsHttps())
      if (accessList === undefined) {
        if (select !== undefined) out.add(`${field}/select`, listsMessages.selectNeedsAddresses())
        continue
      }
      if (!lists.has(accessList))
        out.add(`${field}/accessList`, unknownName(rulesMessages.accessList(), accessList, new Set(lists.keys())))
      else if (lists.get(accessList)!.managedBy !== undefined) out.add(`${field}/accessList`, listsMessages.managed())
      for (const [at, url] of urls.entries())
        if (!protectedUrl.test(url)) out.add(`${field}/urls/${at}`, listsMessages.needsHttps())
    }
  },
  submissionErrors: ({ listSources = [] }) =>
    listSources.flatMap(({ urls }, index) =>
      urls.flatMap((url, at) =>
        URL.canParse(url) ? [] : [fieldProblem(`/listSources/${index}/urls/${at}`, listsMessages.invalidUrl())],
      ),
    ),
  standaloneErrors: ({ listSources = [] }) =>
    listSources.length === 0 ? [] : [fieldProblem('/listSources', listsMessages.needsCluster())],
}
