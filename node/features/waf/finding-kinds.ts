/** The kinds of findings of the WAF. */
export const wafFindings = {
  'waf-rules-outdated': {
    kind: 'cluster',
    before: 'destination-failing',
    cause: [
      'The WAF uses Core Rule Set 3, which is past its end of support',
      'WAF가 지원이 종료된 Core Rule Set 3을 사용합니다.',
    ],
    remedy: [
      'Upload a release of version 4 with `haechi files put crs4 FILE`. Set `ruleSet: crs4` and `mode: detect` in each `waf`. After ordinary use, run `haechi waf review HOST`, and block again with `--accept IDS --block`. Your own rule files, and the plugins for profiles such as `wordpress`, must be in the archive.',
      '`haechi files put crs4 FILE`로 버전 4 릴리스를 업로드하십시오. 각 `waf`에 `ruleSet: crs4`와 `mode: detect`를 설정하십시오. 평소대로 사용한 뒤 `haechi waf review HOST`를 실행하고 `--accept IDS --block`으로 다시 차단하십시오. 직접 작성한 규칙 파일과 `wordpress` 같은 프로필의 플러그인은 아카이브에 넣어야 합니다.',
    ],
  },
} as const
