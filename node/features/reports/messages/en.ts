/** Errors of the monthly report. */
import { defineMessages } from '../../../../messages/message.ts'

export const reportsMessages = defineMessages('reports', {
  invalidMonth: 'The month must be "last", or a month from {{first}} to {{last}}.',
  unknownSite: 'There is no site {{host}}, and it has no figures in this month.',
  unreadable: 'This node cannot read its figures: {{cause}}. Ask another node.',
})
