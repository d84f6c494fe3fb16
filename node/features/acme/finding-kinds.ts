/** The kinds of findings of ACME certificates. */
export const acmeFindings = {
  'acme-failing': {
    kind: 'certificate',
    before: 'certificate-expired',
    raiseMs: 60_000,
    clearMs: 10_000,
    cause: ['Certificate {{object}} cannot be obtained by ACME', '인증서 {{object}}을(를) ACME로 발급받지 못했습니다.'],
    remedy: [
      'The current certificate, if any, stays in use. Fix the cause, then run `haechi acme renew` or wait for the next attempt.',
      '원인을 해결한 뒤 다시 갱신하십시오.',
    ],
  },
} as const
