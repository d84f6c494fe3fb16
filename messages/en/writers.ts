/** Conflicts between writers, and the managers of objects. `assigned` and `released` are in the audit log. */
import { defineMessages } from '../message.ts'

export const writersMessages = defineMessages('writers', {
  baseInvalid:
    'Haechi-Base-Revision must be a revision number, such as 12 or 12;whole, and cannot be combined with If-Match.',
  intentInvalid: 'Haechi-Intent must be edit, rollback or revert.',
  managerInvalid: 'The name of a manager has 1 to 63 lowercase letters, digits and hyphens, and is not "kubernetes".',
  conflict:
    'Since revision {{revision}}, somebody else has made a conflicting change to {{paths}}. Nothing was changed. Read the configuration again, and retry.',
  removed: 'Removes objects that {{manager}} manages ({{total}}): {{paths}}.',
  changed: 'Changes objects that {{manager}} manages ({{total}}): {{paths}}. Its next run may overwrite the change.',
  partInvalid: 'Haechi-Part must be `replace` or `add`.',
  taken:
    'The part replaces {{path}} with another object of the same name, and so takes it from the site that uses it now. Rename it in the part.',
  sitesRemoved:
    'The file replaces the whole configuration, and removes {{removed}} of {{total}} sites: {{names}}. If it is only a part, apply it with --part.',
  controllerRemoved:
    'Removes the Kubernetes controller of connection {{name}}, and all objects that it manages ({{total}}).',
  controllerRevision: 'A Kubernetes controller made revision {{revision}}. Revert the change in Kubernetes.',
  nothingToUndo: 'No stored revision was made by a person, or by the named manager. Name the revision to revert.',
  noMatch: 'No object matches "{{pattern}}". Expected a path such as pools/web, or a prefix such as pools/shop-*.',
  assigned: 'now managed by {{manager}}: {{paths}}',
  released: 'no longer managed: {{paths}}',
})
