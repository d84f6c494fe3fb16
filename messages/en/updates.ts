/** Progress and problems of updates and backups. */
import { defineMessages } from '../message.ts'

export const updatesMessages = defineMessages('updates', {
  // The update job. The first three repeat texts that the state machine stores: do not reword them.
  // Machines store the others: add a reworded phrase to `rewordings` in node/operations/updates/job-view.ts.
  cancelled: 'cancelled by {{name}}',
  stoppedByFailure: '{{name}} could not take the release: {{reason}}',
  stoppedByRollback: '{{name}} went back to its old release: {{reason}}',
  releasePending: { one: '{{names}} does not have the release yet', other: '{{names}} do not have the release yet' },
  noReport: '{{name}} has not reported its status',
  degraded: '{{name}} is degraded: {{reason}}',
  revisionPending: '{{name}} has not applied the newest configuration yet',
  majorityLost: {
    one: 'while {{name}} restarts, {{count}} of {{total}} members is left, which is no majority: the VIPs would be unavailable',
    other:
      'while {{name}} restarts, {{count}} of {{total}} members are left, which is no majority: the VIPs would be unavailable',
  },
  status: 'status {{status}}',
  otherIsUpdating: '{{name}} is being updated',
  otherIsNext: '{{name}} is next',
  noQuorum: 'the cluster has no quorum',
  unreachable: '{{name}} cannot be reached',
  healthCheckPending: 'its health check has not decided yet',
  alreadyInstalled: 'it had this release already',
  nothingInstalled: '{{reason}}: nothing was installed',
  oldReleaseStays: '{{reason}}: the old release stays',
  noTakeOver: 'no node can take over: {{reason}}',
  noReadyNode: 'no other node is ready to serve',
  updateUnknown: 'the machine does not know of this update: was it reset?',
  noNodeResponds: 'no node responds',
  agentTimeout: 'the agent did not respond within {{seconds}} s',
  noAgent: 'this machine is not a Haechi appliance: there is no agent',
  agentUnreachable: 'the agent of this machine does not respond: {{cause}}',
  agentStatus: 'the agent responded with status {{status}}',
  agentResponseTooLong: 'the response of the agent is too long',
  peerHasOtherRelease: '{{name}} has another release',
  peerSentOtherRelease: '{{name}} sent a different release',
  downloadBroke: 'the connection to {{name}} broke: {{cause}}',
  noSource: 'no other machine can be asked for the release',
  downloadFailed: 'the release could not be downloaded from any machine: {{causes}}',
  wrongPeer: 'the machine at {{address}} is not {{name}}',
  peerTimeout: '{{name}} does not respond',
  responseTooLong: 'the response is too long',
  checkingSlot: 'verifying the other slot',
  noPreviousRelease: 'No machine has a usable older release in its other slot.',
  previousReleaseMissing:
    'The other slot of {{names}} has no usable {{version}}. Install that bundle as a downgrade, or exclude these machines by name.',
  downgradeRunning: 'a rollback or downgrade to {{version}} is running',

  // Backups.
  notABackup: 'the file is not a Haechi backup',
  backupTooNew:
    'the backup was made by Haechi {{version}} in a format that this version cannot read: upgrade this cluster first',
  backupDamaged: 'the file is damaged or incomplete: copy it again, or use another backup',
  wrongPassphrase: 'the passphrase is not the one that this backup was made with',
})
