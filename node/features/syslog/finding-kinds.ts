/** The kinds of findings of syslog forwarding. */
export const syslogFindings = {
  'syslog-failing': {
    kind: 'syslog',
    before: 'destination-failing',
    raiseMs: 30_000,
    clearMs: 30_000,
    cause: ['Syslog forwarding {{object}} is failing', 'Syslog 전송 {{object}}에 문제가 있습니다.'],
    remedy: [
      'Check the collector and the network. Audit entries are sent when it is back.',
      '수집 서버와 네트워크를 확인하십시오. 감사 항목은 복구된 뒤 전송됩니다.',
    ],
  },
} as const
