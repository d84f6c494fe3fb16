/** What a node's host lacks, and what that costs. */
import { defineMessages } from '../message.ts'

export const hostMessages = defineMessages('host', {
  noOwner:
    'without table owners (Linux 5.12), a hand-over ends connections, and a frozen holder can briefly respond beside the new one if nftables is flushed',
  noPersistence:
    'without persistent tables (Linux 6.9), other programs can change the fence, so Haechi must keep a copy and repair it',
  noEgress:
    'without the egress hook (Linux 5.16), the kernel does not block a late announcement, and there are no virtual MAC addresses',
  nft: 'forward: nat and other kernel rules outside the fence need nft',
  libbpf: 'forward: direct needs libbpf 1',
  waf: 'the WAF needs libmodsecurity 3',
  bird: 'active-active VIPs need bird',
  snmpd: 'SNMP needs snmpd',
  sftp: 'backups over SFTP need sftp',
  setpriv: 'active-active VIPs, SNMP and the fastest detection of a crashed proxy need setpriv of util-linux 2.33',
})
