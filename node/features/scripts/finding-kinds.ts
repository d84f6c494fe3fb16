/** The kinds of findings of scripts. */
export const scriptsFindings = {
  'script-failed': {
    kind: 'script',
    before: 'pool-errors',
    raiseMs: 0,
    clearMs: 0,
    cause: ['Requests fail in script {{object}}', '스크립트 {{object}}에서 요청이 실패합니다.'],
    remedy: [
      'These requests get 500. Fix the script, or roll the change back.',
      '스크립트를 수정하거나 변경을 롤백하십시오.',
    ],
  },
} as const
