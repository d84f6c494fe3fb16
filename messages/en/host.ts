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
  process: '{{name}} (process {{pid}})',
  unit: 'the service {{unit}}',
  programOfUser: 'a program of user ID {{uid}}',
  portSplit: '{{program}} listens on {{where}} too, so clients may reach either program',
  portTaken: '{{program}} listens on {{where}}, and gets the clients of that address',
  portHeld: '{{program}} listens on {{where}} as another user, so the listener cannot open its port',
  portCovered: '{{program}} listens on {{where}}, which includes the listener’s address',
  wouldSharePort: 'Listener {{name}} would not have its port to itself. {{detail}}.',
  noAddress: 'no node has {{address}}',
  makeVip: 'to make it a VIP, run `haechi vip add {{address}}`',
  wouldLackAddress:
    'Listener {{name}} is on {{address}}, which no node has, so clients cannot connect. To make it a VIP, run `haechi vip add {{address}}`.',
  wildcardHidden:
    'Listener {{name}} gets no clients of the VIP {{address}}, because listener {{other}} has port {{port}} there. To serve them, move its routes to {{other}}, or remove {{other}}.',
})
