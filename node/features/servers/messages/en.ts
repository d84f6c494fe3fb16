/** Errors and warnings about the states of servers. */
import { defineMessages } from '../../../../messages/message.ts'

export const serversMessages = defineMessages('servers', {
  listedTwice: 'the server {{address}} is listed twice',
  serviceName: '{{address}} is an SRV name, not a server; use the address of one of its targets',
  unused: 'no member has the address {{address}}, so this entry has no effect now',
  deadlineNeedsDrain: 'a deadline needs the state drain; remove disableAt',
  invalidState: 'The state of the server is not valid.',
  invalidAddress: 'A server is named by its address, without a port.',
  unknown: 'No pool has a member with the address {{address}}.',
  stateFromName: '{{address}} has the state {{state}} because it is an address of {{name}}. Enable that server first.',
})
