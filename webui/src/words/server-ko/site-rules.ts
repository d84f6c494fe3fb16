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
  hostTaken:
    '{{host}} 호스트는 이미 {{site}} 사이트에 있습니다. 두 사이트를 합치거나 `listeners`를 서로 다르게 지정하세요',
  pathTwice: '{{path}} 경로와 같은 요청에 일치합니다. 두 항목을 합치세요',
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
}
