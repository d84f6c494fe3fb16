/** Makes the clients of CAs and DNS providers from their settings, with secrets opened and authorities looked up. */
import { acmeMessages } from '../messages/en.ts'
import { MessageError } from '../../../../messages/message.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { parseResolverConfiguration, SystemFile } from '../../../traffic/discovery/system-files.ts'
import type { AcmeContacts } from './contacts.ts'
import { createDnsProvider } from './dns/provider.ts'
import { anyQuery, challengeName } from './dns/lookup.ts'
import type { DnsNetwork, DnsResult, ProviderSettings } from './dns/types.ts'
import { createAcmeClient } from './protocol/client.ts'
import type { AcmeRecords } from './records.ts'
import type { Outside } from './session.ts'

export function createOutside({ state, sealer }: AcmeRecords, contacts: AcmeContacts): Outside {
  const system = new SystemFile('/etc/resolv.conf', parseResolverConfiguration)
  // Only administrators set these addresses, and a private CA or a name server may run on the node itself.
  const allowed = collectorRule
  const openSecret = (sealed: string): string => {
    const secret = openPassword(sealed, sealer, 'acme-secret')
    if (secret === undefined) throw new MessageError(acmeMessages.secretNotOpened())
    return secret
  }
  const authoritiesOf = (name: string | undefined): string | undefined => {
    if (name === undefined) return undefined
    const stored = state().certificate(name)
    if (stored?.kind !== 'authority') throw new MessageError(acmeMessages.unknownAuthority({ name }))
    return stored.certificates
  }
  const networkOf = async (signal: AbortSignal): Promise<DnsNetwork> => {
    const configured = state().active.stored.dns?.resolvers ?? []
    return { resolvers: configured.length > 0 ? configured : (await system.read()).servers, allowed, signal }
  }
  return {
    openSecret,
    client: ({ name, directory, authority }, signal) =>
      createAcmeClient({
        directoryUrl: directory,
        authorities: authoritiesOf(authority),
        allowed,
        signal,
        onResult: (result) => contacts.caResponded(name, result),
      }),
    dnsProvider: async ({ type, server = '', port, zone, keyName = '', algorithm, url = '', ...rest }, signal) => {
      const secret = openSecret(rest.secret)
      const settings: ProviderSettings =
        type === 'rfc2136'
          ? { type, server, port, zone, keyName, algorithm, secret }
          : { type, url, secret, authorities: authoritiesOf(rest.authority) }
      const provider = createDnsProvider(settings, await networkOf(signal))
      const recorded = (result: DnsResult): DnsResult => {
        if (!signal.aborted) contacts.providerResponded(rest.name, result)
        return result
      }
      return {
        ...provider,
        add: (record) => provider.add(record).then(recorded),
        remove: (record) => provider.remove(record).then(recorded),
      }
    },
    recordNameIn: async (zone, host, signal) =>
      challengeName(host, anyQuery(undefined, await networkOf(signal)), { zone, endsInZone: true }),
  }
}
