/** Checks across the fields of `outboundProxy`. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { checkNetwork, readNetwork } from '../../config/values/cidr.ts'
import { domainOf } from '../../config/values/proxy-exceptions.ts'
import { outboundMessages } from './messages/en.ts'

export const outboundRules: FeatureRules = {
  check({ outboundProxy }, out) {
    if (outboundProxy === undefined) return
    const { url, user, password, exceptions = [] } = outboundProxy
    if (!URL.canParse(url)) out.add('/outboundProxy/url', outboundMessages.invalidUrl())
    if ((user === undefined) !== (password === undefined))
      out.add(`/outboundProxy/${user === undefined ? 'user' : 'password'}`, outboundMessages.userAndPassword())
    for (const [index, exception] of exceptions.entries()) {
      const field = `/outboundProxy/exceptions/${index}`
      if (/\/\d+$/.test(exception)) checkNetwork(exception, field, out)
      else if (domainOf(exception) === undefined && !readNetwork(exception).ok)
        out.add(field, outboundMessages.exception())
    }
  },
}
