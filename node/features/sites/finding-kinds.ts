/** The kinds of findings of sites. */
export const sitesFindings = {
  'guard-bypassable': {
    kind: 'listener',
    before: 'destination-failing',
    cause: [
      'Listener {{object}} has a way around a guard',
      '리스너 {{object}}에 보호 설정을 우회하는 경로가 있습니다.',
    ],
    remedy: [
      'Run `haechi site exposure`. If the guard is on a route, move it to the site with `haechi site adopt`. Otherwise guard the other way too, or accept it if it is intended.',
      '`haechi site exposure`를 실행하십시오. 보호 설정이 라우트에 있으면 `haechi site adopt`로 사이트로 옮기십시오. 그렇지 않으면 우회 경로도 보호하거나, 의도한 경로이면 수락하십시오.',
    ],
  },
} as const
