/** What the directory's settings must fulfil beyond their shape. Pure. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { durationMs } from '../../config/values/duration.ts'
import { coded } from '../../../messages/message.ts'
import { checkGroupDns, checkLdap } from './ldap-rules.ts'
import { directoryMessages } from './messages/en.ts'

export const directoryRules: FeatureRules = {
  check({ directory }, out) {
    if (directory === undefined) return
    const { ldap, radius, roles, recheckInterval, maxUnverifiedTime } = directory
    if ((ldap === undefined) === (radius === undefined)) out.add('/directory', directoryMessages.oneProtocol())
    if (Object.values(roles).flat().length === 0) out.add('/directory/roles', directoryMessages.noGroups())
    if (radius?.servers.length === 0) out.add('/directory/radius/servers', directoryMessages.noServers())
    if (ldap === undefined) return
    checkLdap(ldap, '/directory/ldap', out)
    for (const [role, groups] of Object.entries(roles)) checkGroupDns(groups, `/directory/roles/${role}`, out)
    if (durationMs(maxUnverifiedTime) < 2 * durationMs(recheckInterval))
      out.add('/directory/maxUnverifiedTime', directoryMessages.belowRecheck())
  },
  standaloneErrors: ({ directory }) =>
    directory === undefined ? [] : [{ field: '/directory', ...coded('message', directoryMessages.needsCluster()) }],
}
