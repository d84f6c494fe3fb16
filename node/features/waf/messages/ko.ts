/** 웹 애플리케이션 방화벽 메시지. */
import type { wafMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const waf: Translation<typeof wafMessages> = {
  reviewDoubt: 'WAF가 차단하는 요청(탐지 모드에서는 거부 없이 확인할 수 있음)',
  tagPattern: '영문자, 숫자, _ . / - 로 된 규칙 태그',
  targetPattern: 'arg, header 또는 cookie(뒤에 콜론과 영문자, 숫자, _ . : $ [ ] - 로 된 이름을 붙일 수 있음)',
  ruleOrTag: 'rule과 tag 중 하나만 지정해야 합니다',
  pathOnly: '쿼리나 프래그먼트가 없는 경로여야 합니다',
  pathWildcard: '"*"는 와일드카드가 아닙니다. 경로 "/api"는 "/api/users"에도 적용됩니다',
  tooManyRuleSets: 'WAF 규칙 세트는 최대 {{limit}}개까지 사용할 수 있습니다',
  notEnabled: '{{name}}에 WAF가 켜져 있지 않습니다',
  noListener: '"{{name}}" 리스너가 없습니다',
  noRoute: '리스너에 "{{name}}" 라우트가 없습니다',
  libraryMissing: 'libmodsecurity를 불러올 수 없습니다. libmodsecurity3 패키지를 설치하세요({{cause}})',
  rulesMissing:
    'Core Rule Set이 설치되어 있지 않습니다. modsecurity-crs 패키지를 설치하거나 규칙 세트를 업로드하세요({{cause}})',
  ruleSet: 'WAF 규칙 세트',
  noRuleSet: '"{{name}}" 파일은 WAF 규칙 세트가 아닙니다.',
  ruleSetForbidden: 'MMDB 데이터베이스가 아닙니다. WAF 규칙 세트는 관리자만 변경할 수 있습니다.',
  uploadMissing: '업로드된 "{{name}}" 규칙 세트가 없습니다',
  badArchive: '규칙 세트가 압축 해제 시 {{limit}} MiB 이하인 tar.gz 아카이브가 아닙니다({{cause}})',
  notRuleSet: '아카이브에 crs-setup.conf 또는 crs-setup.conf.example과 rules/*.conf가 있어야 합니다',
  tooLarge: '규칙 세트의 규칙이 {{rules}} MiB를 넘거나 데이터 파일이 {{data}} MiB를 넘습니다',
  atLine: '{{file}} {{line}}행: {{cause}}',
  notAllowed: '규칙 세트에서 "{{text}}"은(는) 허용되지 않습니다',
  badSyntax: '잘못되었거나 지원하지 않는 구문입니다: {{text}}',
  dataFileMissing: '데이터 파일 "{{name}}"이(가) 규칙 파일의 폴더에 없습니다',
  badPattern: '정규 표현식이 잘못되어 규칙이 일치할 수 없습니다({{cause}})',
  duplicateId: 'ID {{id}}은(는) {{file}} {{line}}행에서도 사용됩니다',
  reservedId: 'ID {{id}}은(는) 내장 검사에서 사용합니다. 규칙을 삭제하거나 다른 ID를 지정하세요',
  defaultNotSupported: 'SecDefaultAction은 "{{text}}"을(를) 지원하지 않습니다. deny, pass 또는 변환을 사용하세요',
  responseRule: '응답은 검사하지 않으므로 이 규칙은 아무것도 차단하지 못합니다',
  unavailable: '{{name}}을(를) 사용할 수 없으므로 이 규칙은 아무것도 차단하지 못합니다',
  bodyInPhaseOne: '1단계에서는 {{name}}이(가) 비어 있어 이 규칙은 아무것도 차단하지 못합니다. phase:2를 사용하세요',
  blockWithoutScore: '이상 점수를 올리지 않는 규칙에서는 "block"이 효과가 없습니다. "deny"를 사용하세요',
  scoreReset: 'Core Rule Set이 이 규칙 뒤에 이상 점수를 초기화합니다. phase:2 또는 "deny"를 사용하세요',
  phaseAfterJump:
    'skip이나 skipAfter 뒤에서 phase가 없는 규칙은 phase 1에서 실행되어 본문을 검사하지 못합니다. 두 규칙 모두에 phase를 지정하십시오',
  markerMissing: '뒤에 SecMarker "{{name}}"이(가) 없어 skipAfter가 나머지 규칙을 모두 건너뜁니다',
  pluginNotLoaded:
    '{{file}}은(는) 불러오지 않습니다. 이름이 -config.conf, -before.conf 또는 -after.conf로 끝나야 합니다',
  rulesRefused: 'libmodsecurity가 규칙을 거부했습니다: {{cause}}',
  loading: '규칙을 아직 불러오는 중입니다',
  engineEnded: 'WAF 엔진이 종료되었습니다: {{cause}}',
  crashLoop: '엔진이 반복해서 비정상 종료됩니다({{cause}})',
  timeLimit: '제한 시간을 초과하여 WAF 엔진을 중지했습니다',
  screenUnsupported: '사전 검사가 지원하지 않는 항목({{text}})이 있어 ModSecurity가 모든 요청을 검사합니다',
  screenDisagreed:
    '규칙 {{rule}}에 일치하는 요청을 사전 검사가 통과시켰습니다. 사전 검사를 끄고 ModSecurity가 모든 요청을 검사합니다. 버그로 신고하고, 경보를 해제하려면 wafEngine.screen을 false로 설정하십시오',
  importOwnRules:
    '규칙을 읽을 수 없거나 Core Rule Set만으로 이루어져 있지 않습니다. 업로드한 뒤 `waf.ruleSet`에 지정하십시오',
  importCoreRuleSet:
    '`waf`는 노드에 설치된 Core Rule Set을 사용합니다. 파라노이아 수준, 예외, 그 디렉터리에 추가한 규칙은 직접 옮기십시오',
  importSpoe: 'ModSecurity나 Coraza라면 리스너에 `waf`를 설정하십시오',
  importEngineOff: '`SecRuleEngine Off`인 라우트에는 `waf`를 설정하지 않습니다.',
  clientFilterForbidden: '클라이언트 주소로 필터링하려면 운영자 역할이 필요합니다.',
  rulesMatched: '이상 점수 {{score}}. 일치한 규칙: {{rules}}',
  bodyNotInspected: '본문이 maxInspectedBytes({{max}})보다 큽니다.',
  notInspected: '요청을 검사하지 못했고({{result}}) failurePolicy가 closed입니다.',
}
