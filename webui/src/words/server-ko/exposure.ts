/** 클라이언트와 서버 사이의 보호 설정. */
import type { exposureMessages } from '../../../../messages/en/exposure.ts'
import type { Translation } from '../../../../messages/message.ts'

export const exposure: Translation<typeof exposureMessages> = {
  deny: '거부',
  rule: '거부(규칙 {{key}})',
  condition: '클라이언트 조건',
  access: '허용 목록({{values}})',
  blocked: '차단 목록({{values}})',
  auth: '인증({{key}})',
  claim: '필수 클레임({{key}})',
  certificate: '클라이언트 인증서({{values}})',
  subject: '인증서 주체 검사',
  spiffe: 'SPIFFE 검사',
  maintenance: '점검 페이지',
  ban: '자동 차단',
  challenge: '브라우저 챌린지',
  rateLimit: '요청 속도 제한',
  concurrency: '동시 요청 제한',
  bodyLimit: '본문 크기 제한',
  script: '스크립트({{key}})',
  waf: 'WAF 차단',
  wafBody: 'WAF 본문 검사',
  wafSetting: 'WAF 설정(`{{key}}`)',
  wafHead: 'WAF 차단(본문 제외)',
  ofSite: '사이트 {{name}}의 {{label}}',
  ofListener: '리스너 {{name}}의 {{label}}',
  ofRoute: '라우트 {{name}}의 {{label}}',
  removed: '리스너 {{listener}}: {{urls}} 요청이 {{guard}} 없이 처리됩니다.',
  added: '리스너 {{listener}}: {{urls}} 요청에 {{guard}}이(가) 적용됩니다.',
  bypassed: '리스너 {{listener}}: {{urls}} 요청이 {{guarded}}을(를) 보호하는 {{guard}}을(를) 우회하게 됩니다.',
  bypassedByMount:
    '리스너 {{listener}}: {{urls}} 요청이 {{guarded}}을(를) 보호하는 {{guard}}을(를) 우회하게 됩니다. 이 경로도 보호하려면 사이트 {{host}}의 `paths`에 다음을 추가하십시오: {{paths}}',
  widened: '리스너 {{listener}}: {{guard}}이(가) {{urls}}에 더 많은 클라이언트를 허용합니다.',
  wayAround: '리스너 {{listener}}의 {{urls}} 요청이 {{guard}} 없이 처리됩니다.',
  unknownGuarded:
    '리스너 {{listener}}: IP 주소와 알 수 없는 호스트도 사이트 {{sites}}의 서버에 도달하므로 같은 보호 설정이 적용됩니다. 예: {{url}}',
  unknownRefused:
    '리스너 {{listener}}: 보호 설정이 서로 다른 사이트가 너무 많이 같은 서버를 사용하므로 IP 주소와 알 수 없는 호스트는 403을 받습니다. 서비스할 이름을 라우트에 지정하십시오.',
  anyClientAddress:
    '리스너 {{listener}}이(가) 모든 출발지 또는 모든 사설 출발지를 프록시로 신뢰하므로 클라이언트가 임의의 주소를 제시하여 주소 기반 제한을 통과할 수 있습니다. `{{field}}`에는 실제 프록시만 지정하십시오.',
  uncheckedScript: '검사하지 않음: 스크립트 {{name}}이(가) 거부하거나 다른 곳으로 보내는 요청.',
  uncheckedPattern:
    '검사하지 않음: 라우트 {{name}}의 패턴이나 조건에 해당하는 모든 요청의 보호 설정. 예시만 확인했습니다.',
  uncheckedRules: '검사하지 않음: {{name}}의 규칙에 해당하는 모든 요청의 보호 설정. 예시만 확인했습니다.',
  uncheckedRefusal:
    '검사하지 않음: {{name}}의 `{{list}}` {{number}}번 규칙이 거부하는 요청이 계속 거부되는지 여부. 이를 결정하는 조건에 맞는 예시 요청이 없습니다.',
  uncheckedServers:
    '검사하지 않음: 사이트 {{name}}의 서버를 알 수 없어 알 수 없는 호스트에는 보호 설정이 적용되지 않습니다. `listeners`를 지정하거나 라우트에 호스트를 지정하십시오.',
  uncheckedSize:
    '검사하지 않음: 리스너 {{listener}}의 일부 요청에 대한 보호 설정. 같은 서버에 대한 경로, 목록의 주소 또는 이름이 너무 많습니다.',
  uncheckedChange:
    '검사하지 않음: 변경이 너무 많은 요청에 영향을 주어 나머지 보호 설정을 확인하지 못했습니다. 확인하려면 변경을 나누십시오.',
  uncheckedError: '검사하지 않음: 내부 오류로 일부 보호 설정을 확인하지 못했습니다. 원인은 노드의 로그에 있습니다.',
  uncheckedRest: '검사하지 않음: 표가 가득 차서 나머지 이름을 생략했습니다. 호스트 하나를 지정하십시오.',
  andMore: '{{guard}} 외 {{more}}개',
  sameCause: '{{way}} 다음 {{more}}개도 마찬가지입니다: {{urls}}',
  oneOf: '{{way}} ({{total}}개 중 1개)',
  notAccepted: 'ID {{id}}(으)로 수락된 우회 경로가 없습니다.',
  revoked: '{{id}} 수락을 취소했습니다.',
  noFinding: 'ID가 {{id}}인 우회 경로가 없습니다.',
  withId: '{{effect}} (ID: {{id}})',
}
