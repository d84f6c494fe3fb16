/** Messages of the trace export. */
import { defineMessages } from '../../../../messages/message.ts'

export const tracingMessages = defineMessages('tracing', {
  collectorUrl: 'a URL such as "http://collector.example.com:4318", without credentials or a query',
  headerSecret: 'a secret of 1 to 2000 printable ASCII characters',
  cleartextHeaders: 'these headers travel unencrypted; use an https `endpoint`',
  headerReserved: 'the exporter controls the header {{name}}',
  forbidden:
    'Only administrators can change `tracing`. Send it as GET /api/v1/config returns it, with its secrets still encrypted.',
  scheduleForbidden: 'only administrators can change `tracing`',
})
