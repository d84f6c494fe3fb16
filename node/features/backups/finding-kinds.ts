/** The kinds of findings of scheduled backups. */
export const backupsFindings = {
  'backup-failing': {
    kind: 'backup',
    before: 'destination-failing',
    raiseMs: 0,
    clearMs: 0,
    cause: ['Scheduled backup {{object}} has failed', '예약 백업 {{object}} 실행에 실패했습니다.'],
    remedy: [
      'Fix the cause, then check with `haechi backups run` or wait for the next attempt.',
      '원인을 해결한 뒤 백업을 다시 실행하십시오.',
    ],
  },
} as const
