/** 구성 문서의 필드 사이의 문제. */
import type { rulesMessages } from '../../../../messages/en/rules.ts'
import type { Translation } from '../../../../messages/message.ts'

export const rules: Translation<typeof rulesMessages> = {
  nameTaken: '이름 "{{name}}"은(는) {{field}}에서 이미 사용 중입니다.',
  routingKeyMissing: 'PagerDuty 형식에는 통합 키가 필요합니다.',
  routingKeyUnused: 'PagerDuty 형식에서만 사용합니다.',
  heartbeatOpensIncident:
    '{{format}} 형식의 하트비트는 인시던트를 생성합니다. 하트비트 모니터용 웹훅을 따로 추가하십시오.',
  framingUnused: 'TCP와 TLS 전송에서만 사용합니다.',
  webhookPort: '포트는 1~65535 사이여야 합니다. 현재 값: {{port}}',
  httpHasNoCertificate: 'http에는 인증서가 없으므로 비워 두십시오.',
  noRecipients: '주소를 하나 이상 입력하십시오.',
  userAndPassword: '필수 항목입니다. `user`와 `password`를 함께 지정하십시오.',
  oauthNeedsUser: '필수 항목입니다. `oauth`에는 사서함 주소가 필요합니다.',
  oauthWithPassword: '`oauth`와 함께 사용하지 않습니다. 둘 중 하나를 제거하십시오.',
  invalidTokenUrl: '올바른 호스트와 1~65535 범위의 포트가 필요합니다.',
  passwordNeedsTls: '비밀번호는 암호화 없이 보내지 않습니다. "starttls" 또는 "tls"를 선택하십시오.',

  hashUnused: '`balance: hash`에서만 사용합니다. 이 풀의 분산 방식은 {{balance}}입니다.',
  hashHeaderMissing: '필수 항목입니다. 헤더 필드 이름을 입력하십시오.',
  hashCookieMissing: '필수 항목입니다. 쿠키 이름을 입력하십시오.',
  hashNameUnused: '{{on}} 기준으로 해시할 때는 의미가 없습니다. 비워 두십시오.',
  balanceFactor: '0(한도 없음) 또는 100보다 큰 값을 입력하십시오. 현재 값: {{factor}}',
  dynamicWeightsWithHash: '키가 계속 다른 멤버로 옮겨집니다. `balance: hash`에서는 비워 두십시오.',
  weightsIgnored: '`balance: first-available`은 가중치를 보지 않으므로 효과가 없습니다. 비워 두십시오.',
  hashNeedsHttp:
    '풀 {{pool}}은(는) 요청의 {{on}} 기준으로 해시하지만 {{protocol}} 리스너는 요청을 볼 수 없습니다. 출발지 주소만 사용할 수 있습니다.',

  noRouters: '라우터를 하나 이상 추가하십시오.',
  wholeSeconds: '초 단위 정수로 입력하십시오. 현재 값: {{time}}',
  bfdInterval: '10ms~10s 사이여야 합니다. 현재 값: {{time}}',
  routerTwice: '라우터 이름 "{{name}}"이(가) 이미 있습니다.',
  nodeTwice: '노드 "{{name}}"이(가) 이미 있습니다.',
  routedLoopback: '라우터가 경로를 가질 수 있는 주소를 입력하십시오. {{address}}은(는) 루프백 주소입니다.',
  routedInterface: '액티브-액티브 모드에서는 비워 두십시오. 주소가 모든 노드의 루프백 인터페이스에 설정됩니다.',
  routedPrefixLength:
    '액티브-액티브 모드에서는 {{length}} 또는 빈 값이어야 합니다. 라우터에는 이 주소 하나의 경로만 알립니다. 현재 값: {{found}}',
  bgpMissing: '액티브-액티브에는 VIP 경로를 알릴 라우터가 있는 `bgp` 설정이 필요합니다.',
  noRouterForFamily:
    'IPv{{family}} 경로를 받는 라우터가 `bgp`에 없습니다. 라우터를 IPv{{family}} 주소나 `interface`로 지정하십시오.',
  neighborAddressMissing: '필수 항목입니다. `address`를 지정하거나, 주소 없는 세션이면 `interface`를 지정하십시오.',
  neighborInterfaceMissing: '필수 항목입니다. {{address}}은(는) 링크 로컬 주소이므로 인터페이스가 필요합니다.',
  neighborKind: '라우터의 주소를 입력하십시오. {{address}}은(는) {{kind}} 주소입니다.',
  neighborInterfaceUnused: '{{address}}만으로 라우터의 위치를 알 수 있으므로 비워 두십시오.',
  neighborIsVip: '라우터의 주소를 입력하십시오. {{address}}은(는) VIP {{name}}입니다.',
  sameNeighbor: '이미 있는 라우터 {{name}}입니다.',
  routerId: '192.0.2.1과 같은 라우터 ID를 입력하십시오. 현재 값: {{id}}',
  routerIdTaken: '{{id}}은(는) 이미 {{name}}의 라우터 ID입니다.',
  prependWithIbgp:
    'iBGP에서는 쓸 수 없습니다. 라우터 {{router}}도 AS {{localAs}}에 속하므로 경로를 버립니다. `med`를 사용하십시오.',

  overridesNeedDns: 'DNS 이름으로 지정한 멤버에만 사용할 수 있습니다.',
  tooManyDnsNames: 'DNS 이름은 최대 {{limit}}개까지 가능하지만 {{count}}개입니다.',
  minTtl: '`maxTtl`보다 길 수 없습니다.',
  dnsLabels: '각 레이블은 1~63자여야 합니다.',
  srvPort: '생략하거나 0이어야 합니다. 포트는 SRV 레코드에서 가져옵니다.',
  tooManyPollingSources: 'Consul 소스와 등록 소스는 합쳐서 최대 {{limit}}개인데 {{count}}개입니다.',
  tooManySources: '검색 소스는 최대 {{limit}}개인데 {{count}}개입니다.',
  oneRegistration: '풀에는 registration 유형의 소스를 하나만 둘 수 있습니다.',
  sourceFieldMissing: '`type: {{type}}`에는 이 필드가 필요합니다.',
  sourceFieldUnused: '`type: {{type}}`에서는 효과가 없습니다.',
  sourceConnection: '`discovery.{{type}}` 연결',
  natDiscover: '커널 규칙은 고정된 멤버 목록으로 만들어집니다',
  overridePrefix: '"{{name}}@"(으)로 시작해야 합니다.',
  overrideTwice: '{{name}}의 상태는 이미 지정되어 있습니다.',

  activeActiveNotAnnounced:
    '액티브-액티브 VIP는 모든 노드에 있으며 이웃 장비에 알리지 않습니다. 이 설정을 비워 두십시오.',
  loopbackNotAnnounced: '루프백 주소는 네트워크에 없습니다. 이 설정을 비워 두십시오.',
  virtualMacTaken: 'VIP {{name}}이(가) 이미 이 번호의 가상 MAC 주소를 사용합니다. 다른 번호를 선택하십시오.',
  activeActiveGroup: '액티브-액티브 VIP는 모든 노드가 동시에 보유하므로 그룹을 지정할 수 없습니다.',
  groupReserved: '"default"는 그룹이 없는 VIP를 뜻하는 이름입니다. 필드를 비워 두거나 다른 이름을 선택하십시오.',
  groupTwice: '그룹 "{{name}}"은(는) 이미 /failover/groups/{{index}}에 있습니다.',
  emptyGroupUnset: '그룹 "{{name}}"에 속한 VIP가 없습니다. VIP의 `group`을 지정하십시오.',
  emptyGroup: '그룹 "{{name}}"에 속한 VIP가 없습니다.',
  nothingToSpread: '그룹에 속한 VIP가 없습니다. 분산할 VIP의 `group`을 지정하십시오.',
  gatewayNeedsPair:
    '단독으로 계속하는 2노드 구성에서만 사용합니다. `pair: availability-first`를 설정하거나 이 설정을 비워 두십시오.',
  gatewayAddress: 'IPv4 또는 IPv6 주소여야 합니다.',
  trackedNotUnicast: '다른 장비의 유니캐스트 주소여야 하며, 링크 로컬 주소는 쓸 수 없습니다.',
  gatewayIsVip: '이 클러스터의 VIP입니다. 라우터나 항상 켜져 있는 다른 장비를 지정하십시오.',
  pairNeedsVip: '한 노드가 단독으로 계속할 액티브-패시브 VIP가 네트워크에 없습니다. 이 설정을 비워 두십시오.',
  pairWithWitness: '위트니스 {{name}}이(가) 노드 장애와 회선 단절을 위험 없이 구분합니다. 이 설정을 비워 두십시오.',
  pairWithMajority: '노드가 {{count}}대이므로 과반이 위험 없이 계속 동작합니다. 이 설정을 비워 두십시오.',

  natTls: '중간에서 TLS를 종료하지 않습니다.',
  natProxyProtocol: '헤더를 읽지 않습니다.',
  natRateLimit: '커널은 클라이언트의 요청 빈도를 제한하지 않습니다.',
  natAccessLog: '연결이 끝나는 시점을 알 수 없습니다.',
  natUdpResponses: '응답 수를 세지 않으므로 `udpTimeout`을 사용하십시오.',
  natSourceAddresses: '커널은 여러 출발지 주소 중에서 선택하지 않습니다.',
  poolFieldUnused:
    '풀 {{pool}}의 리스너가 {{traffic}}이므로 효과가 없습니다. 이 설정은 {{users}}에만 적용됩니다. 제거하십시오.',
  natPoolTls: '클라이언트가 멤버에 직접 연결합니다.',
  natSendProxyProtocol: '멤버에 헤더를 보내지 않습니다.',
  natPersistence: '`balance: hash`로 클라이언트 주소를 한 멤버에 유지할 수 있습니다.',
  natConnectionCounts: '멤버의 연결 수를 제때 알 수 없습니다.',
  natDynamicWeights: '멤버의 성능을 측정하지 않습니다.',
  natPassiveHealth: '연결의 성공 여부를 알 수 없으며 헬스 체크만 적용됩니다.',
  natMaintenance: '대신 응답할 수 없습니다.',
  natSlowStart: '멤버가 처음부터 제 몫을 모두 받습니다.',
  natDrainTimeout: '드레인 중인 멤버의 연결은 끝날 때까지 유지됩니다.',
  natCloseOnDown: '커널은 이미 맺어진 연결을 계속 전달합니다.',
  natRetries: '멤버가 거부하면 클라이언트가 바로 거부됩니다.',
  natTcpKeepalive: '클라이언트와 멤버가 직접 연결되므로 프로브는 이 둘만 보낼 수 있습니다.',
  natConnectTimeout: '클라이언트가 직접 연결하므로 시간을 제한할 수 없습니다.',
  natQueue: '커널은 연결을 대기열에 넣지 않습니다.',
  natProtocol: '{{protocol}} 리스너에서는 "proxy"여야 합니다. 커널은 tcp와 udp만 전달합니다.',
  natListenerField: '`forward: nat`에서는 사용할 수 없습니다. {{why}}. 비워 두십시오.',
  natNeedsVip: '`forward: nat`에서는 `vip`를 지정하십시오. 멤버는 연결과 함께 옮겨지는 VIP로 응답합니다.',
  natMemberPort: '풀 {{pool}}에 포트가 없는 멤버가 있습니다. `forward: nat`에서는 `memberPort: same`이 필요합니다.',
  natLoopbackVip:
    'VIP {{name}}은(는) 커널이 전달하지 않는 루프백 주소입니다. `forward: nat`에는 실제 네트워크의 VIP가 필요합니다.',
  natActiveActive:
    'VIP {{name}}은(는) 여러 노드가 보유하므로 멤버의 응답이 다른 노드로 갈 수 있습니다. `forward: nat`에는 `mode: active-passive`가 필요합니다.',
  natPoolField: '풀 {{pool}}의 `{{field}}` 설정은 `forward: nat`에서 사용할 수 없습니다. {{why}}',
  natBalance: '커널은 라운드 로빈과 해시만 지원합니다.',
  natTooManyMembers: '풀 {{pool}}의 멤버가 {{count}}개입니다. `forward: nat`에서는 {{max}}개까지 가능합니다.',
  natDnsMember:
    '풀 {{pool}}의 멤버 {{member}}은(는) DNS 이름으로 지정되어 있습니다. `forward: nat`에는 IP 주소가 필요합니다.',
  natFamily:
    '풀 {{pool}}의 멤버 {{member}}은(는) IPv{{memberFamily}} 주소이고 VIP {{vip}}은(는) IPv{{vipFamily}} 주소입니다. `forward: nat`에서는 종류가 같아야 합니다.',
  natLoopbackMember: '풀 {{pool}}의 멤버 {{member}}은(는) 루프백 주소이므로 전달할 수 없습니다.',

  checkFieldUnused: '{{type}} 헬스 체크에서는 사용하지 않습니다. {{types}}에서 사용할 수 있습니다.',
  checkNeedsHttps:
    '이 풀의 멤버는 TLS를 사용하므로 "https"를 선택하십시오. TLS를 쓰지 않는 포트로 헬스 체크를 하려면 `port`를 지정하십시오.',
  scriptMissing: '필수 항목입니다. checks 디렉터리에 있는 프로그램을 지정하십시오.',
  checkConnect: 'CONNECT는 터널을 여는 메서드입니다. 리소스를 요청하는 메서드를 입력하십시오.',
  headHasNoBody: 'HEAD 요청의 응답에는 본문이 없습니다. 다른 메서드를 사용하십시오.',
  badPattern: '정규식 오류: {{fault}}',
  eitherOr: '`{{one}}` 또는 `{{other}}` 중 하나만 지정할 수 있습니다.',
  maxLatency: '제한 시간({{timeout}}) 이하여야 합니다. 현재 값 {{time}}에서는 적용되지 않습니다.',
  checkHostHeader: '{{name}}은(는) Haechi가 설정합니다. 대신 `host`를 사용하십시오.',
  checkHeaderReserved: '{{name}}은(는) Haechi가 설정합니다.',
  maxEjectionTime: '첫 제외 시간({{first}}) 이상이어야 합니다. 현재 값: {{time}}',
  bodyTooLarge: 'UTF-8 {{max}}바이트 이하로 입력하십시오. 현재 {{count}}바이트입니다.',
  closeSendsNothing: '응답 없이 닫으려면 로그에 남길 `status`가 400 이상이고 `body`가 없어야 합니다.',
  decodingNeedsNormalization: '`normalizePath: off`에서는 디코딩한 경로가 다른 라우트를 우회할 수 있습니다.',
  statusHasNoBody: '상태 코드 {{status}} 응답에는 본문이 없습니다.',
  statusRange: '범위는 작은 값부터 입력하십시오. 현재 값: "{{range}}"',
  checkAutoNeedsTls: 'ALPN은 TLS의 일부이므로 "auto"에는 `type: https`가 필요합니다.',
  radiusNeedsSecret: 'radius 검사에 필요합니다.',
  noneAmongChecks: '`additionalChecks`가 있는 풀에서는 `none`일 수 없습니다. 대신 검사를 제거하십시오.',
  minimumChecks: '풀의 검사 수인 {{max}} 이하여야 합니다.',
  needsTrackPool: '`trackPool`이 없으면 효과가 없습니다.',
  memberLacksEndpoint: '멤버 {{name}}에 이 검사가 사용할 값이 없으므로 필요합니다.',
  healthOfUnknownPool: '존재하지 않는 풀 {{name}}의 상태를 참조합니다.',
  healthOfUnknownMember: '풀 {{pool}}에 멤버 {{name}}이(가) 없습니다.',
  trackChain: '풀 {{name}}에도 `trackPool`이 있습니다. 검사를 실행하는 풀을 지정하십시오.',
  noTrackedMember:
    '풀 {{name}}에서 고정 주소를 가진 멤버를 지정해야 합니다. 주소가 같은 멤버가 그 풀에 하나뿐이면 생략할 수 있습니다.',
  natAgentCheck: '커널은 에이전트가 보고한 가중치를 적용하지 않습니다.',
  closeOnDownWithPanic: '다운된 멤버에도 트래픽을 보내는 `panicThreshold`와 함께 사용할 수 없습니다.',
  slowWithRole: '느린 멤버의 역할은 알 수 없으므로 `role` 검사와 함께 사용할 수 없습니다.',
  unusedBackup:
    '활성 멤버의 장애를 감지할 헬스 체크가 없어 백업 멤버로 전환되지 않습니다. 풀에 헬스 체크를 설정하십시오.',
  writesToReplica:
    '프라이머리 검사에 실패한 멤버에도 트래픽을 보내므로 레플리카나 이전 프라이머리가 쓰기를 받을 수 있습니다. 이 설정을 제거하십시오.',
  stepsWithSend: '`send`, `expect`와 함께 사용할 수 없습니다.',
  emptyStep: '단계에는 `send`, `expect`, `contains`, `pattern` 중 하나가 필요합니다.',
  checkNeedsUser: '{{type}} 헬스 체크에는 로그인할 사용자가 필요합니다.',
  checkNeedsPassword: '{{type}} 헬스 체크에서 `user`를 지정하면 비밀번호도 필요합니다.',
  needsCheckTls: '`tls: true` 없이는 적용되지 않습니다.',
  checkNeedsTls: '이 풀의 멤버는 TLS를 사용하므로 true여야 합니다.',

  requestIdVariable: '"$request_id"를 쓰려면 리스너에 `requestId`가 필요합니다.',
  cookieSemicolon: '";"는 쿠키 속성을 끝내므로 쓸 수 없습니다.',
  errorPageStatuses: '비어 있습니다. 이 페이지를 사용할 상태 코드를 지정하십시오.',
  errorPageStatus: 'Haechi에는 상태 코드가 {{status}}인 오류가 없습니다. 사용할 수 있는 코드: {{statuses}}',
  errorPageTwice: '상태 코드 {{status}}에는 이미 페이지가 있습니다.',
  errorPageTooLarge: 'UTF-8로 {{count}}바이트입니다. {{max}}바이트까지 쓸 수 있습니다.',

  http2NeedsHttps: 'https 리스너에만 적용됩니다. TLS 없이 HTTP/2를 사용하려면 `http2.cleartext`를 설정하십시오.',
  http2AgainstCleartext: '`http2.cleartext: true`와 충돌합니다. 둘 중 하나를 제거하십시오.',
  cleartextNeedsHttp: 'http 리스너에만 적용됩니다. https 리스너는 ALPN으로 HTTP/2를 제공합니다.',
  http2AgainstAlpn: '"http/1.1"만 제공하는 `tls.alpn`과 충돌합니다. 둘 중 하나를 제거하십시오.',
  autoNeedsTls:
    '"auto"는 멤버가 ALPN으로 선택하므로 `tls`가 필요합니다. TLS 없이 HTTP/2를 사용하려면 "http2"를 지정하십시오.',

  notForProtocol: '{{protocol}} 리스너에서는 의미가 없습니다. 비워 두십시오.',
  needsHttp: '{{protocol}} 리스너에서는 의미가 없습니다. 요청을 볼 수 없습니다. 비워 두십시오.',
  headTimeoutUnused: '{{protocol}} 리스너에서는 의미가 없습니다. `proxyProtocol: accept`가 필요합니다. 비워 두십시오.',
  tunnelTimeoutOnUdp: 'udp 리스너에서는 의미가 없습니다. 무응답 세션은 `udpTimeout`으로 끝냅니다. 비워 두십시오.',
  portEnd: '`port`({{port}}) 이상이어야 합니다. 현재 값: {{end}}',
  portRangeTooLarge:
    '포트 범위는 {{max}}개까지입니다. 현재 {{count}}개입니다. `forward: nat`와 `forward: direct`에는 제한이 없습니다.',
  needsUdp: 'udp 리스너에만 세션이 있습니다. 이 리스너는 {{protocol}}입니다.',
  memberPortOnHttp:
    '{{protocol}} 리스너에서는 "member"여야 합니다. 여러 클라이언트의 요청이 멤버 연결을 함께 사용합니다.',
  proxyProtocolOnUdp: 'PROXY 헤더는 연결을 시작할 때 보내는데 udp에는 연결이 없습니다. "off"로 설정하십시오.',
  needsProxyProtocol: '`proxyProtocol: accept`가 없으면 효과가 없습니다.',
  sendProxyProtocolOnUdp: '풀 {{pool}}은(는) PROXY 헤더를 보내지만 데이터그램에는 사용할 수 없습니다.',
  portTaken: '{{address}}의 포트 {{port}}은(는) 이미 리스너 {{name}}에서 사용 중입니다.',
  tooManyPorts: '프록시하는 모든 포트 범위의 포트는 합쳐서 {{max}}개까지입니다. 현재 {{count}}개입니다.',

  tooManyRateLimits: '요청 빈도 제한은 문서 전체에서 {{max}}개까지입니다. 현재 {{count}}개입니다.',
  tooManyPrefixes: '모든 접근 목록의 프리픽스는 합쳐서 {{max}}개까지입니다. 현재 {{count}}개입니다.',
  queueNeedsLimit: '대기할 일이 없습니다. 풀이나 멤버에 `maxConnections`를 설정하거나 대기열을 제거하십시오.',
  headersNeedHttp: '{{protocol}} 리스너에서는 비워 두십시오. 헤더 필드는 http 요청에만 있습니다.',
  requestIdReserved: '{{name}}은(는) 다른 용도로 쓰는 필드입니다. X-Request-Id와 같은 다른 이름을 입력하십시오.',
  headerSetByListener: '{{name}}은(는) 리스너의 `{{field}}`에서 설정합니다. 둘 중 한 곳에서 제거하십시오.',
  rateKeyNeedsHttp: '헤더 필드는 http 요청에만 있으므로 source를 선택하십시오.',
  rateDelayUnused: '`burst`({{burst}})보다 작아야 요청이 지연됩니다.',
  rateDelayNeedsHttp: 'HTTP 요청만 지연할 수 있습니다.',
  rateHeaderMissing: '필수 항목입니다. `key: header`에는 헤더 필드 이름이 필요합니다.',
  rateHeaderUnused: '`key: source`에서는 비워 두십시오.',

  persistenceGroupUnused: '{{type}} 기준은 항목을 저장하지 않으므로 그룹을 비워 두십시오.',
  persistenceGroupDiffers: '같은 세션 지속성 그룹({{group}})의 {{pool}} 풀과 같은 값({{value}})을 입력하십시오.',
  appCookieMissing: '필수 항목입니다. 애플리케이션 쿠키의 이름을 입력하십시오.',
  persistenceHeaderMissing: '필수 항목입니다. 헤더 필드 이름을 입력하십시오.',
  cookieNameUnused: '{{type}} 기준에는 쿠키 이름이 없습니다. cookie, app-cookie, prefix-cookie에서만 사용합니다.',
  persistenceHeaderUnused: '{{type}} 기준에는 헤더 이름이 없습니다. header에서만 사용합니다.',
  prefixLengthUnused: '{{type}} 기준에서는 비워 두십시오. 주소는 source에서만 봅니다.',
  cookiePrefixUnused: '`persistence.type: prefix-cookie`에서만 사용합니다.',
  prefixStoresNothing: 'prefix-cookie 기준은 항목을 저장하지 않으므로 비워 두십시오.',
  cookieUnused: '{{type}} 기준에서는 비워 두십시오. Haechi는 cookie에서만 쿠키를 설정합니다.',
  ttlUnused:
    'cookie 기준은 항목을 저장하지 않으므로 비워 두십시오. 브라우저가 쿠키를 보관하는 시간은 `cookie`의 `maxAge`로 정합니다.',
  maxEntriesUnused: 'cookie 기준은 항목을 저장하지 않으므로 비워 두십시오.',
  sameSiteNeedsSecure: '브라우저는 Secure가 아닌 SameSite=None 쿠키를 거부합니다. "always" 또는 "auto"를 선택하십시오.',
  cookieNeedsSecure: '브라우저는 이름이 {{name}}인 쿠키를 Secure일 때만 받습니다. "always"를 선택하십시오.',
  hostCookie: '브라우저는 도메인이 없고 경로가 "/"인 __Host- 쿠키만 받습니다.',
  persistenceNeedsHttp:
    '풀 {{pool}}의 세션 지속성 기준({{type}})을 {{protocol}} 리스너는 볼 수 없습니다. 출발지 주소 기준이거나 세션 지속성이 없는 풀을 선택하십시오.',

  httpsRedirectLoop:
    '{{port}}은(는) 이 리스너 자신의 포트이므로 클라이언트가 끝없이 리디렉션됩니다. https 리스너의 포트(보통 443)를 입력하십시오.',
  redirectWrongScheme:
    '{{port}}은(는) {{protocol}}을(를) 쓰는 이 리스너 자신의 포트입니다. `port`에 {{scheme}} 리스너의 포트를 입력하십시오.',
  redirectLoop:
    '요청이 끝없이 리디렉션됩니다({{urls}} …). 대상을 바꾸거나, 대상을 처리하는 라우트를 앞에 두거나, `match.pathsExact`로 범위를 좁히세요',
  siteRedirectLoop:
    '요청이 끝없이 리디렉션됩니다({{urls}} …). 대상을 바꾸거나, `paths` 항목에 `exact: true`를 써서 하위 경로 없이 한 경로만 리디렉션하세요',

  pathWildcard:
    '경로는 접두사이며 "*"는 와일드카드가 아닙니다. `paths`의 "/api"는 "/api/users"와 일치합니다. 패턴에는 `match.pathRegex`를 사용하세요.',
  pathQuery: '경로에는 "?"나 "#"이 들어가지 않습니다. 쿼리 매개변수에는 `match.query`를 사용하세요.',
  pathDotSegment: '"."이나 ".." 세그먼트가 있는 경로는 어떤 요청과도 일치하지 않습니다. 최종 경로를 입력하세요.',
  ignoreCaseNeedsPath:
    '경로에만 적용됩니다. 이 라우트에 `paths`, `match.pathsExact`, `match.pathRegex` 중 하나를 지정하세요.',
  redirectPortTwice: '포트는 `host`와 여기 중 한 곳에만 지정하십시오.',
  actionMissing: '필수 항목입니다. `pool`, `pools`, `static`, `redirect`, `respond` 중 하나를 지정하십시오.',
  severalActions:
    '`pool`, `pools`, `static`, `redirect`, `respond` 중 하나만 지정할 수 있습니다. 현재 지정한 항목: {{found}}',
  allWeightsZero: '가중치가 0보다 큰 풀이 하나 이상 있어야 합니다.',
  poolTwice: '풀 {{name}}이(가) 이미 목록에 있습니다.',
  notInherited: '{{name}}은(는) 여기에서 상속되는 설정이 아닙니다.',
  clearsGuard: '{{name}}은(는) 가드입니다. 경로에서는 `except`로, 라우트에서는 `enabled: false`로 해제하십시오.',
  needsField: '`{{field}}` 없이는 의미가 없습니다.',
  noRetryConditions:
    '여기나 `statuses`에 항목이 하나 이상 있어야 재시도합니다. 재시도하지 않으려면 `attempts: 0`으로 설정하십시오.',
  redirectComesFirst:
    '이 라우트에서는 `{{field}}` 설정이 적용되지 않습니다. 리디렉션이 먼저 전송되므로 모든 클라이언트가 리디렉션을 받습니다.',
  onlyLocalReplies: '`{{action}}`에서는 멤버의 응답이나 파일을 보내지 않으므로 `{{field}}` 설정이 적용되지 않습니다.',
  needsPoolAction: '`{{action}}`에서는 멤버에 요청하지 않으므로 의미가 없습니다.',
  severalMatchers: '`equals`, `prefix`, `regex` 중 하나만 지정할 수 있습니다. 현재 지정한 항목: {{found}}',
  replacementMissing: '필수 항목입니다. `regex`와 일치한 부분을 대신할 내용을 입력하십시오.',
  captureNeedsPattern: '{{group}}을(를) 쓰려면 같은 라우트에 `{{field}}`가 필요합니다.',
  openRedirect: '클라이언트가 호스트를 정할 수 있습니다. 고정 도메인, "$host" 또는 맵을 사용하십시오.',
  requestIdAsKey: '"$request_id"는 키나 조건으로 쓸 수 없습니다.',
  keyValueMissing: '"$host$path"처럼 변수로 키를 입력하십시오.',
  portNotOfListener: '리스너가 {{port}} 포트에서 수신하지 않습니다.',
  noGroups: '{{group}}이(가) 있지만 정규식에 그룹이 없습니다.',
  tooFewGroups: '{{group}}이(가) 있지만 정규식의 그룹은 {{count}}개입니다.',
  prefixNeedsPaths:
    '일치한 접두어가 있어야 합니다. 라우트에 `paths`만 지정하고 `pathsExact`와 `pathRegex`는 비워 두십시오.',
  hostHeaderReserved:
    '{{name}}은(는) 프록시가 직접 쓰므로 여기서 바꿀 수 없습니다. 라우트의 `rewrite.host`로 바꾸십시오.',
  headerReserved: '{{name}}은(는) 프록시가 직접 쓰므로 여기서 바꿀 수 없습니다.',
  headerTwice: '{{name}}이(가) 이미 목록에 있습니다.',

  poolTlsOnUdp: '풀 {{pool}}은(는) 멤버와 TLS로 통신하지만 데이터그램에는 TLS를 쓸 수 없습니다.',
  poolTlsOnPassthrough:
    '풀 {{pool}}은(는) 멤버와 TLS로 통신하지만 tls-passthrough 리스너가 전달하는 내용은 이미 TLS입니다.',
  tlsMissing: '필수 항목입니다. https 리스너에는 인증서가 하나 이상 있는 `tls`가 필요합니다.',
  tlsOnHttp: '{{protocol}} 리스너에서는 의미가 없습니다. TLS 요청을 받으려면 프로토콜을 https로 바꾸십시오.',
  tlsUnused: '{{protocol}} 리스너에서는 의미가 없습니다.',
  noCertificates: '인증서를 하나 이상 선택하십시오.',
  listenerAlpn:
    'https 리스너에서는 "http/1.1"만 사용할 수 있습니다. `alpn`을 생략하십시오. HTTP/2는 기본으로 제공되며 `http2.enabled`로 설정합니다.',
  alpnTooLong: '이름은 모두 합쳐 1000자 이하여야 합니다. 현재 {{count}}자입니다.',
  clientAuthorityMissing: '필수 항목입니다. 인증 기관이 없으면 클라이언트 인증서를 검증할 수 없습니다.',
  clientAuthMode: '인증 기관을 지정하면 "optional" 또는 "required"여야 합니다. 현재 값: "none"',
  forwardHeadersOnTcp: 'tcp 리스너에는 헤더 필드가 없으므로 false여야 합니다.',
  passthroughNeedsPool: '필수 항목입니다. tls-passthrough 리스너에는 라우트나 풀이 필요합니다.',
  passthroughRouteNeedsPool: '필수 항목입니다. tls-passthrough 리스너의 라우트는 풀 하나로 보냅니다.',
  passthroughNeedsHosts:
    'tls-passthrough 리스너는 클라이언트가 요청한 이름으로 나누므로 호스트를 하나 이상 입력하십시오.',
  passthroughRequestTimeout:
    'tls-passthrough 리스너는 요청이 끝나는 시점을 알 수 없습니다. 무응답 연결은 `tunnel`로 끝내십시오.',
  redirectSkipsGuards:
    '리다이렉트 대상인 "{{listener}}"에는 이 리스너의 보호 설정({{guards}})이 없습니다. 의도한 것이 아니면 해당 설정과 라우트를 그쪽으로 옮기십시오.',
  proxySkipsGuards:
    '신뢰하는 프록시가 HTTPS로 받은 요청은 리다이렉트하지 않으므로 "{{listener}}"의 보호 설정({{guards}})을 거치지 않습니다. 이 리스너에도 추가하거나 사이트로 옮기십시오.',
  rewriteReachesGuard:
    '"{{route}}"에서 `{{guard}}` 설정으로 보호하는 경로에 도달할 수 있습니다. 의도한 것이 아니면 `rewrite.last`를 설정하거나 여기에서도 해당 경로를 보호하십시오.',
  fileReachesGuard:
    '"{{route}}"에서 `{{guard}}` 설정으로 보호하는 파일을 제공할 수 있습니다. 의도한 것이 아니면 다른 파일을 지정하거나 이 라우트도 보호하십시오.',
  passthroughBypasses: 'TLS 종료가 필요한 리스너의 `{{guard}}` 설정을 우회하게 됩니다.',
  passthroughRouteField:
    'tls-passthrough 리스너는 클라이언트가 요청한 이름과 `match.alpn`, `match.notTls`만 보므로 의미가 없습니다.',
  authorityUnused: '`verify: false`에서는 효과가 없습니다.',
  poolAlpn:
    '{{protocol}} 리스너 {{name}}의 풀에서는 "http/1.1"만 사용할 수 있습니다. HTTP/2를 사용하려면 `alpn`을 생략하고 풀의 `protocol`을 "http2" 또는 "auto"로 설정하십시오. 다른 프로토콜에는 tcp 리스너가 필요합니다.',
  certificateNotListed: '{{name}} 인증서가 리스너의 인증서 목록에 없습니다',
  hostAssignedTwice: '{{host}}의 인증서가 이미 이 목록에 있습니다',
  certificateTwice: '인증서 {{name}}이(가) 이미 목록에 있습니다.',

  invalidHostOrPort: '올바른 호스트와 1~65535 범위의 포트가 필요합니다.',

  kindNameTaken: '{{kind}} 이름 "{{name}}"은(는) {{field}}에서 이미 사용 중입니다.',
  unknownName: '이름이 "{{name}}"인 {{kind}}이(가) 없습니다.',
  vip: 'VIP',
  pool: '풀',
  listener: '리스너',
  member: '멤버',
  route: '라우트',
  accessList: '접근 목록',
  tooManyMembers: '모든 풀의 멤버는 합쳐서 {{max}}개까지입니다. 현재 {{count}}개입니다.',
  tooManyRoutes: '모든 리스너의 라우트는 합쳐서 {{max}}개까지입니다. 현재 {{count}}개입니다.',
  tooManyPatterns: '라우트와 헬스 체크의 정규식은 모두 합쳐서 {{max}}개까지입니다. 현재 {{count}}개입니다.',
  documentTooLarge: '기본값을 포함한 문서는 {{max}}바이트까지 받습니다. 현재 {{count}}바이트입니다.',
  linkLocalAddress: '모든 노드에서 같은 의미인 주소를 입력하십시오. {{address}}은(는) 링크 로컬 주소입니다.',
  notOneHost: '장비 한 대의 주소를 입력하십시오. {{address}}은(는) {{kind}} 주소입니다.',
  unspecified: '미지정',
  loopback: '루프백',
  multicast: '멀티캐스트',
  broadcast: '브로드캐스트',
  linkLocal: '링크 로컬',
  vipAddressTaken: '{{address}}은(는) 이미 VIP {{name}}의 주소입니다.',
  ipv4PrefixLength: 'IPv4 주소는 32 이하여야 합니다. 현재 값: {{length}}',
  memberPortMissing:
    '포트가 없거나 0입니다. 1~65535 사이의 포트를 입력하십시오. 리스너의 포트를 쓰는 멤버라면 헬스 체크 포트를 지정하십시오.',
  memberTwice:
    '{{address}} 포트 {{port}}은(는) 이미 이 풀의 멤버 {{name}}입니다. 더 많이 보내려면 가중치를 높이십시오.',
  listenerAddressMissing: '필수 항목입니다. `vip`(VIP 이름) 또는 `address` 중 하나를 지정하십시오.',
  tooManyPlaces: '모든 리스너의 VIP와 주소는 합해서 최대 {{max}}개입니다(현재 {{count}}개).',
  vipAndAddress: '`vip`와 `address`는 함께 지정할 수 없습니다. 둘 다 사용하려면 `vips`와 `addresses`를 지정하십시오.',
  placeBesideList: '`{{list}}`와 함께 지정할 수 없습니다. 값을 `{{own}}` 목록으로 옮기십시오.',
  placeInWildcard: '이 리스너의 {{wildcard}}에 {{name}}이(가) 이미 포함됩니다. 둘 중 하나를 삭제하십시오.',
  forwardNeedsOneVip: '`forward: {{forward}}`에는 `vip` 하나만 지정할 수 있습니다. VIP마다 리스너를 만드십시오.',
  listedAddressIsVip:
    '{{address}}은(는) VIP {{name}}의 주소입니다. VIP를 보유한 노드만 응답하도록 `vips`에 {{name}}을(를) 지정하십시오.',
  addressIsVip:
    '{{address}}은(는) VIP {{name}}의 주소입니다. 보유 노드만 응답하도록 `vip: {{name}}`(으)로 지정하십시오.',
  sniNeedsTls:
    'tcp 리스너는 `tls`가 있어야 서버 이름(SNI)을 볼 수 있습니다. `tls`를 추가하거나 `protocol: tls-passthrough`를 사용하십시오.',
  rdpNeedsTcp:
    '풀 {{pool}}은(는) RDP 쿠키나 라우팅 토큰을 읽으므로 tcp 리스너가 필요합니다. 이 리스너는 {{protocol}}입니다.',
  datagramPoolField:
    '풀 {{pool}}의 `{{field}}`와(과) 함께 사용할 수 없습니다. 세션 유지와 연결 한도가 없는 round-robin 풀이 필요합니다.',
  natUdpBalance: '커널은 클라이언트 주소와 포트마다 멤버를 한 번만 선택합니다.',
  natRdp: '커널은 RDP 라우팅 토큰을 읽지 않습니다.',
  routesNeedHttp: '{{protocol}} 리스너에는 라우트를 둘 수 없습니다. 모든 트래픽이 `pool`로 갑니다.',
  poolMissing: '필수 항목입니다. {{protocol}} 리스너에는 풀이 필요합니다.',
  memberIsListener: '이 멤버가 리스너 {{name}} 자체이므로 트래픽이 계속 순환합니다.',
  memberLeadsBack:
    '이 멤버는 리스너 {{name}}이며, 리스너 {{other}}을(를) 거쳐 다시 여기로 돌아오므로 트래픽이 계속 순환합니다.',

  // Passwords and their hashes.
  unknownHash:
    'bcrypt, apr1, MD5-crypt, SHA-crypt, yescrypt, SHA-1 해시 중 하나가 필요합니다. `htpasswd -nB USER`로 만들 수 있습니다.',
  hashWithUser: 'htpasswd 파일의 한 줄 전체입니다. 콜론 뒤의 부분만 입력하십시오.',
  hashWithDoubledDollars: 'Compose 파일처럼 `$$`가 들어 있습니다. `$`를 한 번씩만 쓰십시오.',
  desHash: '비밀번호의 앞 8자만 확인하는 DES-crypt 해시로 보입니다. `htpasswd -nB USER`로 안전한 해시를 만드십시오.',
  damagedHash: '불완전하거나 손상된 {{method}} 해시입니다. 다시 복사하십시오.',
  costlyHash: '확인하는 데 너무 오래 걸립니다. {{method}}의 최대 비용은 {{max}}입니다.',
  hashAsPassword: '비밀번호 해시가 그대로 비밀번호가 됩니다. `passwordHash`에 입력하십시오.',
  unreadableSecret:
    '복호화할 수 없습니다. 다른 클러스터나 다른 필드에서 암호화했거나 손상된 값입니다. 비밀 값을 직접 입력하거나 이 클러스터의 구성을 다시 내보내십시오.',
  maskWithoutValue: '가려진 값이며, 이 위치에는 저장된 값이 없습니다. 실제 값을 입력하십시오.',
  unexpandedVariable: 'Haechi는 변수를 치환하지 않습니다. 실제 값을 입력하거나, 파일에서는 !env NAME을 사용하십시오.',
  checkHasNoConnection: '{{type}} 유형의 검사는 TCP 연결을 열지 않습니다.',
  alpnNotOffered:
    'tcp 리스너는 `tls.alpn`에 있는 프로토콜만 협상합니다. 그곳에 추가하거나 `protocol: tls-passthrough`를 사용하십시오.',
}
