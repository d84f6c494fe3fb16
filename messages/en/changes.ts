/** Configuration change descriptions. Do not reword the English: the audit log has it, and is in the state hash. */
import { defineMessages } from '../message.ts'

export const changesMessages = defineMessages('changes', {
  vip: 'VIP {{name}}',
  pool: 'pool {{name}}',
  listener: 'listener {{name}}',
  member: 'member {{name}}',
  server: 'server {{name}}',
  route: 'route {{name}}',
  router: 'router {{name}}',
  node: 'node {{name}}',
  webhook: 'webhook {{name}}',
  mail: 'mail destination {{name}}',
  syslog: 'syslog server {{name}}',
  healthCheck: 'health check',
  preferredNode: 'preferred node',
  preemptDelay: 'preemption delay',
  preempt: 'preemption',
  localAs: 'local AS',
  remoteAs: 'remote AS',
  holdTime: 'hold time',
  routerId: 'router identifier',
  added: '{{what}} added',
  removed: '{{what}} removed',
  renamed: '{{what}} renamed to {{name}}',
  modified: '{{what}} changed',
  field: '{{field}} {{value}}',
  none: 'none',
  object: 'an object',
  null: 'nothing (null)',
  nothing: 'nothing',
  more: '… and {{count}} more changes',
  changed: '{{field}} {{before}} → {{after}}',
  reordered: '{{list}} reordered',
  partMode: 'expected `add`; without this key, a part replaces the lists whose entries have no names',
  partClear: '{{name}} is not a section or one of its settings; to remove an object or a named entry, use --prune',
  partNotObject: 'expected an object, such as a document with `pools`',

  // Why a change to a managed object is refused.
  readOnly:
    '"{{name}}" is managed by {{owner}} and is read-only; change the Kubernetes object, or leave this one out of the document',
  certificateReadOnly:
    'the name "{{name}}" is reserved for the copy of a Kubernetes Secret, which is read-only; change the Secret',
  markerReserved: 'only a Kubernetes controller can add managed objects; leave this one out of the document',
  managedReference: '"{{name}}" is managed by {{owner}} and cannot be used by another listener',
  managedPool: 'pool {{name}} is managed by {{owner}} and cannot be used for forward auth',
})
