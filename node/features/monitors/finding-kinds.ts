/** The kinds of findings of monitors. */
export const monitorsFindings = {
  'monitor-failing': {
    kind: 'monitor',
    before: 'cluster-passive',
    raiseMs: 5000,
    clearMs: 10_000,
    cause: ['Monitor {{object}} reports a problem', '모니터 {{object}}에서 문제를 발견했습니다.'],
    remedy: [
      'Clients may be affected even if all members are healthy. Fix the cause, then check with `haechi monitor run`.',
      '원인을 해결한 뒤 모니터를 다시 실행하십시오.',
    ],
  },
} as const
