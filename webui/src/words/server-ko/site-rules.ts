/** `sites`의 문제와 변경 내용. */
import type { siteRuleMessages } from '../../../../messages/en/site-rules.ts'
import type { Translation } from '../../../../messages/message.ts'

export const siteRule: Translation<typeof siteRuleMessages> = {
  kind: '사이트',
  path: '경로 {{name}}',
  noHosts: '호스트 이름이 하나 이상 필요합니다. 모든 호스트에 적용할 정책은 리스너에 설정하세요',
  noListeners: '리스너가 하나 이상 필요합니다. 모든 http 및 https 리스너에 적용하려면 `listeners`를 생략하세요',
  notHttp: '{{name}} 리스너의 프로토콜은 {{protocol}}입니다. http 및 https 리스너만 정책을 적용할 수 있습니다',
  listedTwice: '{{name}} 항목이 두 번 있습니다',
  hostInMaintenance:
    '{{host}}은(는) 점검 중이므로 `haechi site maintenance {{host}} off`를 실행하기 전에는 사이트를 나누거나 합칠 수 없습니다',
  hostTaken:
    '{{host}} 호스트는 이미 {{site}} 사이트에 있습니다. 두 사이트를 합치거나 `listeners`를 서로 다르게 지정하세요',
  pathTwice: '{{path}} 경로와 같은 요청에 일치합니다. 두 항목을 합치세요',
  pathsDifferInSecret:
    '{{path}} 경로와 자격 증명만 다르며, 자격 증명으로는 경로를 구별할 수 없습니다. 두 값을 하나의 `regex`에 쓰거나 `routes`를 사용하세요',
  conditionalRefusal:
    '요청이 다른 경로에 먼저 일치하면 거부 규칙을 건너뛸 수 있습니다. 이 조건을 규칙 안으로 옮기거나 `deny`를 사용하세요',
  refusalSkipped: '이 경로가 거부하는 요청을 다른 라우트가 처리할 수 있습니다. `deny`나 사이트의 규칙을 사용하세요',
  refusalAfterStop:
    '사이트나 더 짧은 경로의 규칙이 이 거부 규칙보다 먼저 목록을 끝냅니다. 그 규칙의 `stop`을 지우거나 거부 규칙을 그 앞으로 옮기세요',
  pathWildcard: '경로는 접두사이며 "*"는 와일드카드가 아닙니다. "/admin"은 "/admin/users"에도 일치합니다',
  pathEmptySegment: '빈 세그먼트가 있습니다. "/"를 하나만 쓰세요',
  liftsNothing:
    '이 사이트와 상위 경로에 `{{guard}}` 설정이 없습니다. `except`는 리스너, 라우트, 다른 사이트의 보호 설정을 해제하지 않습니다',
  needsExcept:
    '사이트나 상위 경로의 `{{guard}}` 설정을 완화하지 않습니다. 이 경로에 `except: [{{guard}}]` 설정을 추가하거나 이 설정을 제거하세요',
  needsOwnGuard: '같은 사이트 또는 경로 항목에 `{{guard}}` 설정이 없으면 효과가 없습니다',
  noFormerPool: '풀 {{name}}이(가) 없으므로 효과가 없습니다. 이름을 고치거나 제거하세요',
  emptyPath: '효과가 없습니다. `deny: true`, `except` 또는 필터를 추가하세요',
  listenerGuardStays: '{{listener}} 리스너의 `{{guard}}` 설정을 끄지 않습니다. 라우트에서만 끌 수 있습니다',
  siteGuardStays:
    '{{site}} 사이트의 `{{guard}}` 설정을 끄지 않습니다. 해당 사이트에 `except: [{{guard}}]` 경로를 추가하세요',
  ambiguous:
    '{{site}} 사이트의 호스트를 지정한 라우트가 없고 리스너마다 다른 서버로 보내므로, IP 주소로 오는 요청을 보호할 수 없습니다. `listeners`를 지정하거나 해당 호스트의 라우트를 추가하세요',
  passesThrough:
    '{{host}} 요청을 읽지 않고 그대로 전달하므로 {{site}} 사이트의 정책이 적용되지 않습니다. 이 호스트의 TLS를 종료하거나 사이트에서 호스트를 제거하세요',
  reachesServers:
    '클라이언트가 정책을 거치지 않고 {{site}} 사이트의 서버에 접근할 수 있습니다. 정책은 http 및 https 리스너만 적용합니다',
  unserved:
    '이 사이트의 어떤 리스너도 {{host}}을(를) 서비스하지 않으므로 정책이 아무것도 보호하지 않습니다. 이름을 고치거나 라우트를 추가하세요',
  needsExactHosts: 'TLS 핸드셰이크가 서버 이름으로 CA를 선택하므로, 와일드카드 호스트가 없는 사이트여야 합니다',
  otherAuthority: '호스트마다 클라이언트 CA는 하나만 쓸 수 있으며, {{field}}에 이미 {{name}} CA가 지정되어 있습니다',
  listenerVerifies: '이 사이트를 서비스하는 {{listener}} 리스너가 이미 tls.clientAuth로 클라이언트 인증서를 검증합니다',
  needsAuthority:
    '이 사이트나 경로에 access.clientAuthority가 있거나, 사이트를 서비스하는 모든 https 리스너에 tls.clientAuth가 있어야 합니다',
  unknown: '이름이 "{{name}}"인 {{kind}}이(가) 없습니다',
  needsTarget: '사이트에 `servers` 또는 `pool`이 없으면 효과가 없습니다',
  noServers: '서버가 하나 이상 필요합니다',
  settingOfPool: '`servers`에만 적용됩니다. {{name}} 풀에 설정하세요',
  poolNameTaken:
    '이 서버에는 {{name}} 풀이 필요하지만 다른 풀이 그 이름을 사용합니다. 서버 옆에 `poolName`을 설정하세요',
  orderNameTaken:
    '이 사이트에는 {{name}} 관리 인증서가 필요하지만 다른 주문이 그 이름을 사용합니다. `certificate: {{name}}`으로 그 인증서를 사용하거나 `acme.name`을 지정하십시오',
  canaryIsMain: '사이트가 이미 {{name}} 풀로 요청을 보냅니다',
  percentStep: '0.1 단위여야 합니다',
  noPort: '사이트에는 포트가 하나 이상 필요합니다',
  noHttpsListener: '사이트의 리스너 중에 https 리스너가 없어 효과가 없습니다',
  portTaken: '{{port}} 포트는 {{protocol}} 리스너 {{name}}에서 사용합니다. `listen`에서 다른 주소나 포트를 선택하세요',
  listenerManaged: '{{name}} 리스너는 {{owner}}에서 관리합니다. `listen`에서 다른 주소나 포트를 선택하세요',
  listenerRedirects:
    '{{name}} 리스너는 모든 요청을 {{port}} 포트의 HTTPS로 리디렉션하지만 이 사이트는 그곳에서 제공되지 않습니다. 리스너의 `redirectToHttps`를 제거하세요',
  notOwnListener: '{{name}} 리스너는 이 사이트를 제공하지 않습니다. 사이트의 리스너: {{names}}',
  defaultTaken: '{{listener}} 리스너의 나머지 이름은 이미 {{site}} 사이트가 제공합니다',
  hostInRoute:
    '{{listener}} 리스너의 {{route}} 라우트가 이미 {{host}}을(를) 제공합니다. 그 라우트에서 이름을 제거하거나 `haechi site adopt`로 사이트를 변환하세요',
  pathHidden:
    '{{listener}} 리스너에서 {{route}} 라우트가 이 경로의 모든 요청에 응답합니다. 사이트의 `routes`에서 그 라우트를 변경하거나 제거하세요',
  routeHosts: '사이트의 라우트는 사이트의 `hosts`에 일치합니다. 다른 이름도 제공하려면 `defaultOn`을 설정하세요',
  noRedirectTarget: '리디렉션할 대상으로 와일드카드가 아닌 호스트가 필요합니다',
  redirectTaken: '{{host}}은(는) 이미 {{site}} 사이트의 이름입니다',
  poolOfSite: '{{name}} 풀은 {{site}} 사이트의 서버로 만들어집니다. 이름을 바꾸거나 제거하려면 사이트를 변경하세요',
  routeOfSite: '{{name}} 라우트는 {{site}} 사이트에서 만들어집니다. 사이트를 변경하세요',
  listenerOfSite: '{{site}} 사이트에 {{name}} 리스너가 필요합니다. 포트를 닫으려면 사이트의 `listen`을 변경하세요',
  orderOfSite: '{{name}} 인증서는 {{site}} 사이트용으로 발급됩니다. 사이트의 `hosts` 또는 `certificate`를 변경하세요',
  routeStays: '{{listener}} 리스너의 {{route}} 라우트가 {{cause}}',
  causePassthrough: 'TLS를 그대로 전달합니다',
  causeSomeHosts: '사이트 이름 중 일부만 나열합니다',
  causeHostPattern: '패턴으로 다른 호스트에도 일치합니다',
  causeSharedLimit: '여러 사이트에 하나의 속도 제한을 적용합니다',
  causeListeners: '다른 리스너에 있는 사이트의 라우트나 정책과 맞지 않습니다',
  causeOrder: '{{host}}에 대해 지금과 다른 요청을 받게 됩니다',
  listenerStays: '{{listener}} 리스너는 {{owner}}에서 관리합니다',
  certificateChanges: '{{listener}} 리스너에서 {{host}}이(가) 다른 인증서를 받게 됩니다',
  guardsChange: '{{listener}} 리스너에서 모든 호스트용 라우트에 적용되는 사이트의 보호 설정이 달라집니다',
  dividedPolicy: '정책이 {{names}} 항목으로 나뉘어 있습니다',
  noOwnRoute: '이름을 나열하는 라우트가 없으며 모든 호스트용 라우트는 복사할 수 없습니다',
  convertAlone: '라우트가 다른 사이트의 라우트에 의존합니다. 이 사이트만 따로 변환하세요',
}
