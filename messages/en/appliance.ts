/** Problems of an appliance's settings and health. */
import { defineMessages } from '../message.ts'

export const applianceMessages = defineMessages('appliance', {
  // Uploading and installing a release.
  receivingAnother: 'Another release is being uploaded to this machine. Wait until the upload has finished.',
  installingAnother: 'A release is being installed on this machine. Wait until that is done.',
  installingThis: 'The release is being installed. Wait until that is done.',
  busy: 'This machine is already installing or receiving a release.',
  tooLarge: 'A release can be at most {{limit}}; this one is {{size}}.',
  uploadStalled: 'the upload has sent no data for {{seconds}} s',
  uploadTooLong: 'The upload is longer than its Content-Length.',
  uploadIncomplete: 'Only {{received}} of {{size}} arrived. Send the release again.',
  diskFull:
    'The data partition is too full for this release: it needs {{size}} plus a reserve of {{reserve}}, and {{free}} are free. Give the machine a larger disk and restart it (the partition grows automatically), or remove old support bundles.',
  noRelease: 'There is no release on this machine.',
  uploadFirst: 'There is no release on this machine: upload one first.',
  otherRelease: 'This machine has a different release: {{version}} ({{sha256}}).',
  downgrade:
    "The release {{version}} is older than {{current}}, which is running. An older release may not be able to read the cluster's data. To install it anyway, allow the downgrade explicitly.",
  onTrial: 'The release {{version}} is on trial on this machine. Wait until it is kept or rolled back.',
  installing: 'Installing',
  installed: 'Installed. The release starts at the next restart.',
  notInstalledWithoutRecord:
    'The release was not installed, because its trial could not be recorded: {{cause}}. Free some space on the data partition.',
  notActivatedWithoutRecord:
    'The release will not be started, because the update record could not be written to the data partition: {{cause}}.',
  nothingToWithdraw: 'No release is waiting for a restart on this machine.',
  withdrawalFailed: 'The release could not be withdrawn: {{cause}}.',

  // Errors of RAUC.
  withOutput: '{{message}} ({{output}})',
  installationFailed: 'The release could not be installed: {{cause}}.',
  noRaucOutput: 'RAUC reported no cause',
  badVersion: 'The bundle has no valid version: {{version}}.',
  raucBusy: 'This machine is already installing a release. Wait until that is done, then restart the machine.',
  wrongSignature:
    "The bundle is not signed with the key of this appliance's releases: nothing was installed. Download it again from where you got the appliance, and verify its checksum.",
  wrongArchitecture:
    'The bundle is for another kind of machine: nothing was installed. Use the bundle for this CPU architecture.',
  damagedBundle:
    'The bundle does not match its signature: it is damaged or was modified. The current release keeps running. Download the bundle again, and verify its checksum.',
  truncatedBundle:
    'The file is incomplete: it ends after {{bytes}} bytes, without a signature. Nothing was installed. Download it again, and verify its checksum.',
  otherKey:
    "The bundle is not signed with the key of this appliance's releases: nothing was installed. It names the key {{signer}}, and this machine trusts {{trusted}}. Only the machine's own menu can change that.",
  certificateNotValid:
    'The certificate was not valid when the bundle was signed: nothing was installed. Renew it with the same key, and build the bundle again.',
  notVerified: 'The verification of the release did not finish: {{cause}}.',
  noSpace: 'There is no space left on this machine. Free some on the data partition and try again.',
  notARelease: 'This is not a Haechi release (a .raucb file), or the file is incomplete. Download it again.',

  // Why a rollback is refused.
  slotsUnknown: 'The slots of this machine cannot be read yet. Try again in a minute.',
  slotEmpty: 'The other slot is empty, so there is no release to return to.',
  slotUnusable:
    'The other slot is only partly written, or its release was withdrawn or failed its trial. Install the older bundle as a downgrade instead.',
  slotDamaged: 'The release {{version}} in the other slot is damaged. Install its bundle as a downgrade instead.',
  slotNotOlder:
    'The other slot has {{version}}, which is not older than the running release. To run it, install its bundle.',
  releaseTooOld:
    'The release {{version}} is too old to return to. Rollbacks and downgrades reach back to {{oldest}}. To run it, install new machines and restore a backup that it made.',
  slotHasOther: 'The other slot has {{version}}, not {{wanted}}.',
  slotNotSelected: 'The other slot could not be selected: {{cause}}.',
  dataTooNew:
    "The release {{version}} cannot read the cluster's data: it supports command level {{supported}}, and the cluster is at level {{level}}. Install a newer release, or restore a backup from before the upgrade onto a new cluster.",
  needsDataPartition: 'This needs the data partition, which cannot be read.',
  clusterUpdating: 'An update or rollback of the cluster is running. Wait for it to finish, or cancel it.',

  // Why a release was rolled back or kept.
  withdrawn: 'it was withdrawn before it was started',
  didNotStart: 'it did not start',
  noLongerStarts: 'it no longer starts',
  previousDidNotStart: 'the previous release {{version}} did not start',
  dataUnreadable: 'it could not read the data partition',
  stoppedOnTrial: 'it stopped before it became healthy',
  stoppedOnTrialWaiting: 'it stopped before it became healthy: {{reason}}',
  notHealthyInTime: 'it was not healthy after {{minutes}} min: {{reason}}',

  // What a release on trial is waiting for.
  firstBootPending: 'the first-boot setup has not finished (state: {{state}})',
  witnessUnreachable: 'the nodes cannot reach this witness',
  nodeNotResponding: 'the node does not respond',
  noStatusReport: 'the node has not reported its status yet',
  catchingUp: 'the node has not caught up with the log',
  revisionNotApplied: 'configuration revision {{revision}} has not been applied',
  quorumLost: 'the cluster has no quorum, but had one before the update',
  nodesLost: '{{nodes}} could be reached before the update, but not now',

  // Changing the network settings.
  networkUnavailable: 'The network cannot be configured here: {{cause}}.',
  invalidNetwork: 'The network settings are not valid. Nothing was changed.',
  keepAdvertisedAddress:
    'The advertised address of this node is {{address}}. Keep it on an interface, bond or VLAN. To replace it, add the new address and move the node there first (haechi node set-address).',
  gatewayMoves:
    'This machine no longer uses the gateway of {{name}} for {{names}}. If only that gateway reaches them, revert, and add a static route on {{name}}.',
  networkOnTrial: 'Other network settings are on trial. Confirm or revert them first.',
  noNetworkOnTrial: 'No network settings are on trial: they were already confirmed or reverted.',

  // Addresses and routes.
  expectedFound: 'expected {{expected}}, found {{found}}',
  withPrefixLength: '{{address}} with its prefix length, such as "10.0.0.11/24"',
  prefixLengthMissing: 'a prefix length after the address, such as "{{address}}/{{length}}"',
  prefixLengthRange: 'a prefix length from 1 to {{longest}} after "/"',
  unicastAddress: 'a unicast address',
  notNetworkAddress: 'a host address; {{address}} is the network address',
  notBroadcastAddress: 'a host address; {{address}} is the broadcast address',
  duplicate: '{{what}} appears twice, first in {{first}}',
  card: 'card {{card}}',
  macAddress: 'the MAC address',
  defaultGateway: 'a default gateway for IPv{{family}}',
  noGatewayToPrefer: 'is set, but this interface has no gateway',
  noCard: 'does not identify a card; add "card: 1" for the first one, or its "mac"',
  cardAndMac: 'has both card and mac; remove one of them',
  badMac: 'expected a MAC address such as "52:54:00:12:34:56", found {{found}}',
  defaultRoute: 'is the default route; use gateway or gateway6 instead',
  wrongFamily: 'expected an IPv{{family}} address, found {{found}}',
  wrongGatewayFamily: 'expected an IPv{{family}} address, found {{found}}; move it to {{field}}',
  badRouter: 'expected the IPv{{family}} address of a router, found {{found}}',
  unreachableRouter: '{{router}} is not in a subnet of this interface; check it and the prefix lengths in addresses',
  badSearchDomain: 'expected a domain, found {{found}}',
  ownAddressMissing: 'no network card has {{address}}; the cards have {{addresses}}',

  // Roles and allowed sources.
  noSources: 'is empty; list at least one source, or leave the field out to allow all',
  badSource: 'expected an address or a network such as "10.9.0.0/24", found {{found}}',
  noManagementInterface: 'no management interface has an address, so the console could not be reached',
  consoleOutsideManagement:
    'The console address {{address}} must be on a management interface. Give its interface that role, or use another node address.',
  callerNotAllowed: 'The allowed sources of the console must include your own address, {{address}}.',
  peerNotAllowed: 'The allowed sources of the console must include {{node}} ({{address}}), which needs it for updates.',

  // Bonds and VLANs.
  definedTwice: '{{name}} is defined twice',
  emptyBond: 'a bond needs at least one card',
  cardInOtherBond: 'card {{card}} is already a port of {{bond}}',
  bondPortWithSettings: 'card {{card}} cannot be a port of {{bond}} and have its own settings; move them to the bond',
  vlanOnBondPort: '{{card}} is a port of {{bond}}; put the VLAN on the bond',
  badVlanParent: 'expected a card such as "card1" or a configured bond, found {{found}}',
  mtuAboveParent: 'is larger than the MTU of {{parent}}, which is {{mtu}}; raise that one too',
  badTimeServer: 'expected an address or a host name, found {{found}}',
  badSshKey: 'expected a public key as in authorized_keys, such as "ssh-ed25519 AAAA… name"',
  noSshKeys: 'is empty, but ssh is enabled and takes keys only; add a public key',
  createAndJoin: 'has both create and join; a machine does one of them',
  joinNeedsSecret: 'needs a secret (the one of the first node) or a token',
  secretAndToken: 'has both secret and token; leave one out',
  badJoinToken: 'expected a token that starts with "haechi1."; was it copied whole?',
  noJoinAddress: 'is missing; expected the address of the first node',
  badJoinAddress: 'expected an address or a host name, with or without port, found {{found}}',
  secretWithSpaces: 'expected characters without spaces; make one with "openssl rand -hex 32"',
  weakSecret: 'is too easy to guess: it needs {{bits}} random bits; make one with "openssl rand -hex 32"',
})
