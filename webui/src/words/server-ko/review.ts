/** 구성 변경이 최근 요청에 미치는 영향. */
import type { reviewMessages } from '../../../../messages/en/review.ts'
import type { Translation } from '../../../../messages/message.ts'

export const review: Translation<typeof reviewMessages> = {
  share: '리스너 {{listener}}: 최근 {{count}}분간 요청의 {{percent}}%가 {{what}}.',
  replied: '{{cause}} 때문에 {{status}} 응답을 받게 됩니다',
  redirected: '{{cause}} 때문에 리디렉션({{status}})됩니다',
  disconnected: '{{cause}} 때문에 연결할 수 없게 됩니다',
  moved: '{{source}}에서 풀 {{pool}}(으)로 이동합니다',
  movedIfNew: '세션이 있는 클라이언트를 제외하고 {{source}}에서 풀 {{pool}}(으)로 이동합니다',
  admitted: '더 이상 {{cause}} 때문에 거부되지 않고 풀 {{pool}}에 전달됩니다',
  refusedInstead: '{{what}}(지금은 {{cause}} 때문에 거부됨)',
  otherRefusals: '그 밖의 {{count}}가지 이유로 거부됩니다',
  otherReplies: '그 밖의 리디렉션이나 고정 응답 {{count}}가지 중 하나를 받게 됩니다',
  otherMoves: '그 밖의 풀 {{count}}쌍 사이에서 이동합니다',
  otherAdmissions: '그 밖의 {{count}}가지 경우에 더 이상 거부되지 않습니다',
  replayed: '최근 {{count}}분간 요청 약 {{requests}}건 중 {{samples}}건으로 평가했습니다.',
  site: '사이트 {{name}}',
  sitePath: '사이트 {{name}}의 경로 {{path}}',
  siteCause: '{{cause}}({{owner}})',
  accessList: '접근 목록 {{name}}',
  rateLimit: '{{owner}}의 요청 빈도 제한',
  httpsRedirect: 'HTTPS 리디렉션 설정',
  bodyLimit: '요청 본문 크기 제한',
  ambiguousPath: '모호한 경로 검사',
  noRoute: '라우트 불일치',
  maintenance: '풀 {{name}}의 점검 모드',
  emptyPool: '활성 멤버가 없는 풀 {{name}}',
  downPool: '풀 {{name}}(사용 가능한 멤버 없음)',
  closedPort: '닫힌 포트 {{port}}',
  notAssessed: '평가하지 않음: {{what}}.',
  bansProxy:
    '{{listener}} 리스너의 요청 대부분에 X-Forwarded-For가 있습니다. 프록시를 거친 요청이라면 한 번의 차단으로 그 프록시의 모든 클라이언트가 차단됩니다. 먼저 `clientAddress`를 설정하세요.',
  locatesProxy:
    '{{listener}} 리스너의 요청 대부분에 X-Forwarded-For가 있습니다. 프록시를 거친 요청이라면 `geo`는 클라이언트 대신 프록시의 주소로 판단합니다. 먼저 `clientAddress`를 설정하세요.',
  shareNotAssessed: '리스너 {{listener}} 요청의 {{percent}}%에 대해 평가하지 않음: {{what}}.',
  settings: '{{names}} 변경',
  siteSetting: '{{owner}}의 {{field}} 설정',
  untestedSites: '일치하는 표본 요청이 없는 변경된 사이트와 경로({{names}})',
  routeSettings: '라우트 {{name}}의 설정({{fields}})',
  members: '새 멤버 주소의 응답 여부({{names}})',
  newListeners: '아직 트래픽이 없는 새 리스너({{names}})',
  refusedClients: '{{names}}의 접근 목록이 현재 거부하여 요청 기록이 없는 클라이언트',
  missingNodes: '표본을 보내지 않은 노드의 트래픽({{names}})',
  noSamples: '최근 15분간 표본 요청이 없는 리스너({{names}})',
  fewSamples: '{{names}}의 드문 요청(표본이 적어 비율을 신뢰할 수 없음)',
  untestedRoutes: '일치하는 표본 요청이 없는 변경된 라우트({{names}})',
  unknownValues: '기록하지 않는 {{names}} 값을 조건으로 쓰는 라우트',
  poolHealth: '풀 상태에 따라 달라지는 라우트',
  unknownVariables: '값을 기록하지 않는 변수를 쓰는 라우트와 규칙',
  variableKey: '변수를 키로 쓰는 {{limit}}',
  rule: '{{owner}}의 {{number}}번 규칙',
  rerouted: '규칙이나 `last` 재작성으로 거치는 각 라우트의 제한과 접근 제어',
  staticFiles: '정적 파일의 존재 여부와 이를 보호하는 라우트',
  unknownLength: 'Content-Length가 없는 본문의 크기 제한',
  unknownKey: '기록하지 않는 헤더 값을 키로 쓰는 {{limit}}',
  unknownRate: '표본이 적어 속도를 추정할 수 없는 클라이언트에 대한 {{limit}}',
  bursts: '{{limit}}을 잠깐 넘는 버스트(표본으로는 평균 속도만 알 수 있음)',
  delays: '{{limit}}의 지연(응답을 기다린 뒤 요청하는 클라이언트는 429를 받지 않고 느려짐)',
  truncated: '너무 커서 일부만 기록된 요청',
  otherProtocol: '클라이언트의 새 프로토콜({{protocol}}) 사용 가능 여부',
  otherGeoDatabase: '국가와 ASN(초안이 다른 지리 데이터베이스를 사용함)',
  otherDoubts: '그 밖의 설정 {{count}}개',
  notRequested: '요청에 미치는 영향(평가를 요청하지 않음)',
  needsOperator: '요청에 미치는 영향(운영자 역할 필요)',
  busy: '요청에 미치는 영향(노드가 다른 검토를 처리 중이므로 다시 시도하십시오)',
  guardDisabled:
    '리스너 {{listener}}: 라우트 {{route}}이(가) 사용 중지되어 요청을 보호하지 않습니다. 요청은 뒤의 라우트나 기본 풀로 갑니다.',
  guardFilterDisabled: '{{object}}: {{filter}} 필터가 사용 중지되어 더 이상 요청을 거부하지 않습니다.',
  guardShadowed:
    '리스너 {{listener}}: 앞에 있는 라우트 {{winner}}이(가) 요청을 가져가므로 라우트 {{route}}은(는) {{target}}을(를) 보호하지 못합니다. 그 라우트보다 위로 옮기십시오.',
  routeShadowed:
    '리스너 {{listener}}: 앞에 있는 라우트 {{winner}}이(가) 요청을 가져가므로 라우트 {{route}}에 일치하는 요청이 없습니다.',
  certificateLost: '리스너 {{listener}}: {{host}}의 유효한 인증서가 없어져 클라이언트에 TLS 오류가 발생합니다.',
  certificatePending:
    '리스너 {{listener}}: ACME가 새 인증서를 발급하기 전에 {{host}}의 인증서가 없어집니다. 발급될 때까지 둘 다 유지하십시오.',
  noCertificate: '리스너 {{listener}}에 {{host}}의 유효한 인증서가 없어 클라이언트에 TLS 오류가 발생합니다.',
  membersClosed: '풀 {{pool}}에 연결을 받는 멤버가 없어 클라이언트가 거부됩니다. {{server}}: {{cause}}',
  poolDown: '리스너 {{listener}}: 라우트 {{route}}이(가) 사용 가능한 멤버가 없는 풀 {{pool}}(으)로 트래픽을 보냅니다.',
  stateExtended:
    '사이트 {{site}}: 운영자가 {{path}}({{state}}) 상태를 설정한 항목에 합쳐지므로 이 사이트의 호스트에도 그 상태가 적용됩니다. 이를 피하려면 먼저 그 상태를 해제하십시오.',
  maintenanceNarrowed:
    '`sites`의 항목이 더 이상 모든 리스너에서 {{host}}에 적용되지 않으므로, 운영자의 점검 중에 방문자가 접속하게 됩니다. 점검이 끝난 뒤에 적용하세요.',
  serverEnabled:
    '드레인 또는 사용 중지 상태인 서버 {{address}}이(가) 이 변경으로 다시 사용됩니다. 작업이 끝나지 않았다면 `servers`의 항목을 유지하십시오.',
  memberEnabled:
    '드레인 또는 사용 중지 상태인 멤버 {{member}}이(가) 이 변경으로 다시 사용됩니다. 작업이 끝나지 않았다면 상태를 유지하십시오.',
  meshSwitch:
    '{{source}}의 사이드카가 준비될 때까지 풀 {{pool}}에 정상 멤버가 없습니다. 중단을 피하려면 두 번째 소스에 `connect`를 설정하고 첫 번째 소스는 나중에 제거하십시오.',
  defaultPoolDown: '리스너 {{listener}}이(가) 사용 가능한 멤버가 없는 풀 {{pool}}(으)로 트래픽을 보냅니다.',
  noSubnet:
    'VIP {{name}}을(를) 서비스할 수 없습니다. {{address}}은(는) {{nodes}}의 어느 서브넷에도 속하지 않습니다. 주소를 고치거나 인터페이스를 지정하십시오.',
  noInterface: 'VIP {{name}}을(를) 서비스할 수 없습니다. {{nodes}}에 인터페이스 {{device}}이(가) 없습니다.',
  anyProxyHeader:
    '리스너 {{name}}은(는) 모든 사설 주소의 PROXY 헤더를 신뢰하고, 공인 주소의 헤더는 신뢰하지 않습니다. `trustedSources`에 프록시를 지정하십시오.',
  anyForwardedHeader:
    '리스너 {{name}}은(는) 모든 클라이언트의 전달 헤더를 멤버에 넘기므로 클라이언트가 이를 위조할 수 있습니다. `forwardedHeaders: append`는 프록시 뒤에서만 사용하고, `clientAddress`에 그 프록시와 `trustedOnly`를 지정하십시오.',
  inventedKeys:
    '{{name}}의 속도 제한은 요청마다 새 {{header}} 값을 보내는 클라이언트를 막지 못합니다. 대량 요청에 대비해 주소별 제한도 추가하십시오.',
  mirrorsWrites:
    '라우트 {{name}}은(는) DELETE 같은 요청도 자격 증명과 함께 풀 {{pool}}에 복사합니다. 그 풀에 별도 데이터베이스를 두거나, GET과 HEAD만 받는 라우트에서 미러링하십시오.',
  otherAuthority:
    '사용 중인 인증서 {{count}}개({{name}} 포함)가 {{directory}}에서 발급한 인증서로 교체됩니다. 클라이언트가 이 CA를 신뢰해야 합니다.',
  stagingAuthority:
    '사용 중인 인증서 {{count}}개({{name}} 포함)가 브라우저가 거부하는 {{directory}}의 테스트 인증서로 교체됩니다. 별도 계정과 인증서로 테스트하십시오.',
  vipReplaced: 'VIP {{name}}의 인터페이스나 모드가 바뀝니다. {{impact}}.',
  policyUnused:
    '{{host}}을(를) 처리하는 리스너가 없어 사이트 {{site}}의 정책이 아무것도 보호하지 않습니다. 이름을 수정하거나 같은 변경에서 라우트를 추가하십시오.',
  policyMistyped:
    '사이트 {{site}}이(가) 보호하는 {{host}}은(는) 어느 라우트에도 없고 최근 요청도 없는데, {{meant}}은(는) 보호 없이 서비스되고 있습니다. 오타라면 이름을 수정하십시오.',
  addressLeft: '리스너 {{name}}이(가) {{address}}에서 수신을 중단합니다. {{impact}}',
  sitesMove:
    '`listen`이 없는 사이트는 첫 번째 VIP를 사용하므로 {{from}}에서 {{to}}(으)로 이동합니다: {{sites}}. 이동하지 않으려면 `listen`을 지정하십시오.',
  portLeft: '리스너 {{name}}이(가) 현재 클라이언트가 접속하고 있는 포트 {{port}}을(를) 닫습니다.',
  listenerReplaced: '리스너 {{successor}}이(가) 리스너 {{name}}을(를) 대체합니다. {{impact}}.',
  natCloses: '리스너 {{name}}이(가) `forward: nat`으로 바뀌어 연결 {{count}}개가 재설정될 수 있습니다.',
  pairSplitBrain:
    '두 노드가 서로 통신하지 못하는데 클라이언트는 양쪽에 연결할 수 있으면 두 노드가 모두 VIP를 서비스합니다. 위트니스를 추가하면 이 위험 없이 페일오버할 수 있습니다.',
  vipStillAnnounced:
    'VIP {{name}}이(가) 액티브-패시브로 바뀌지만, 연결할 수 없는 {{nodes}}이(가) 계속 광고할 수 있습니다. 먼저 해당 노드를 다시 연결하거나 전원을 끄십시오.',
  vipWithdrawn: 'VIP {{name}}의 클라이언트가 서비스를 받지 못할 수 있습니다: {{reason}}',
  strict: '중대한 영향이 있어 아무것도 변경하지 않았습니다. 의도한 영향이면 `accept`에 ID를 지정하십시오: {{ids}}',
}
