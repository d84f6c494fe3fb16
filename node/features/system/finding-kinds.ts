/** The kinds of findings of the appliance's system settings. */
export const systemFindings = {
  'clock-unsynchronized': {
    kind: 'node',
    before: 'clock-off',
    raiseMs: 120_000,
    clearMs: 30_000,
    cause: ['The clock of {{object}} is not synchronized', '{{object}} 시계가 동기화되지 않았습니다.'],
    remedy: [
      'Check its time servers on the System page, and that UDP port 123 is open to them.',
      '시스템 페이지에서 시간 서버를 확인하십시오.',
    ],
  },
} as const
