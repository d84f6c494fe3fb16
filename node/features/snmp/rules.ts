/** Checks across the fields of `snmp`. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { addressBytes, checkNetwork } from '../../config/values/cidr.ts'
import { checkUnique } from '../../config/rules/unique-names.ts'
import { snmpMessages } from './messages/en.ts'

export const snmpRules: FeatureRules = {
  check: checkSnmp,
  ports({ snmp }, { id, host }) {
    if (snmp === undefined) return []
    const address = snmp.listen?.find(({ node }) => node === id)?.address ?? host
    return [{ field: '/snmp/port', transport: 'UDP', address, port: snmp.port ?? 161 }]
  },
  standaloneErrors: ({ snmp }) =>
    snmp === undefined ? [] : [{ field: '/snmp', message: snmpMessages.needsCluster().text }],
}

function checkSnmp({ snmp }: ExpandedDocument, out: ProblemList): void {
  if (snmp === undefined) return
  const { users = [], receivers = [], listen = [] } = snmp
  const userNames = users.map(({ name }) => name)
  if (snmp.community === undefined && users.length + receivers.length === 0)
    out.add('/snmp/community', snmpMessages.noAccess())
  if (snmp.allowedSources.length === 0) out.add('/snmp/allowedSources', snmpMessages.sourcesRequired())
  for (const [index, source] of snmp.allowedSources.entries())
    checkNetwork(source, `/snmp/allowedSources/${index}`, out)
  for (const field of ['location', 'contact'] as const)
    if (new TextEncoder().encode(snmp[field]).length > 255) out.add(`/snmp/${field}`, snmpMessages.tooLong())
  checkUnique(users, '/snmp/users', 'name', out)
  checkUnique(listen, '/snmp/listen', 'node', out)
  for (const list of ['listen', 'receivers'] as const) {
    for (const [index, { address }] of (snmp[list] ?? []).entries())
      if (!addressBytes(address)?.some((byte) => byte !== 0))
        out.add(`/snmp/${list}/${index}/address`, snmpMessages.specificAddress())
  }
  for (const [index, { user, community, type, engineId }] of receivers.entries()) {
    const field = `/snmp/receivers/${index}/user`
    if ((user === undefined) === (community === undefined)) out.add(field, snmpMessages.communityOrUser())
    else if (user !== undefined && !userNames.includes(user)) out.add(field, snmpMessages.unknownUser({ name: user }))
    // Otherwise snmpd discovers it synchronously, and a dead receiver blocks all requests for 6 s per notification.
    if ((user !== undefined && type === 'inform') !== (engineId !== undefined))
      out.add(`/snmp/receivers/${index}/engineId`, snmpMessages.engineIdForInforms())
  }
}
