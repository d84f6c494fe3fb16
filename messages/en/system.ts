/** The administration of machines: settings, restarts and diagnostics. */
import { defineMessages } from '../message.ts'

export const systemMessages = defineMessages('system', {
  notAppliance: 'This machine is not an appliance. Use the tools of its operating system.',
  badValue: 'The value of `{{field}}` is not valid.',
  badHost: '`{{field}}` must be an IP address or a host name, without a scheme or port.',
  badAddress: '`{{field}}` must be an IP address.',
  portWithoutTransport: '`port` can be combined only with the protocols tcp and udp.',
  noInterface: 'There is no configured interface {{name}}. Choose from: {{names}}.',
  notInstalled: '{{program}} is not installed on this machine.',
  captureFailed: 'The capture failed: {{cause}}',
  busy: 'This machine is running too many diagnostics or downloads. Try again when one has ended.',
  tooLarge: 'The result is too large.',
  nodesOnly: 'Only a node can send tasks.',
  notConnected:
    'Witness {{name}} is not connected to this node. It must be an appliance of this release that reaches the API port.',
  noResult: '{{name}} sent no result in time. A change may or may not have been applied.',
  unreachable: 'The request to {{name}} failed ({{cause}}). Check that it is reachable and runs this release.',
  wouldInterrupt: 'Stopping {{name}} could interrupt traffic: {{cause}}. Use force to proceed anyway.',
  noOtherNode: 'no other node can take over',
  updateRunning: 'a rolling update is running',
  otherStopping: '{{name}} was told to stop less than a minute ago',
  noSavedSettings: 'There are no saved settings of {{name}}. `haechi system saved` lists those that exist.',
  unusedCard: 'The saved settings do not use {{name}}. They use: {{names}}.',
  missingCard: 'This machine has no {{to}}. Assign {{from}} to one of: {{names}}.',
  sharedCard: '{{names}} are assigned to the same interface, {{to}}. Assign each to its own.',
  renamedCard: '{{from}} is assigned to {{to}}. Review the VIPs that name it or its VLANs.',
  droppedCard: '{{from}} is left out. Review the VIPs that name it or its VLANs.',
  addressKept: 'The machine keeps {{address}}, at which the cluster reaches it, in place of {{saved}}.',
  addressLost:
    'These settings would remove {{address}}, at which the cluster reaches this machine. First move the machine to {{saved}}, in the menu on its screen.',
  addressInUse: '{{address}} belongs to {{name}}. If this machine replaces it, remove {{name}} from the cluster first.',
  localOnly: 'Not restored: {{names}}. Change these at the machine, with a seed.',
  neverSynchronized: 'no time server has sent a usable response',
  synchronizationLost: 'no time server has sent a usable response for 3 hours',
})
