/** nginx 가져오기 안내. */
import type { nginxMessages } from '../../../../messages/en/nginx.ts'
import type { Translation } from '../../../../messages/message.ts'

export const nginx: Translation<typeof nginxMessages> = {
  nestedTooDeeply: '블록이 너무 깊게 중첩되었습니다.',
  directiveNotEnded: '{{line}}행: {{name}} 지시어가 끝나지 않았습니다.',
  blockNotClosed: '{{line}}행: {{name}} 블록이 끝나지 않았습니다.',
  unexpectedBrace: '{{line}}행: 닫는 중괄호가 더 있습니다.',
  tooManyIncludes: 'include가 너무 많거나 순환합니다.',
  stockFileAssumed: '파일을 읽을 수 없어 패키지가 설치하는 기본 내용으로 간주합니다.',
  includeUnreadable: '포함된 파일을 읽을 수 없습니다: {{cause}}',
  includeMatchesNothing: '이 패턴과 일치하는 파일이 없습니다.',
  notInDump: '`nginx -T` 출력에 이 파일이 없습니다.',
  locationWithoutServer: 'location에는 server가 필요합니다. 이 파일을 포함하는 파일을 가져오세요.',
  tooLarge: '설정이 너무 커서 변환할 수 없습니다.',

  notNeeded: '해당하는 설정이 없으며 필요하지도 않습니다.',
  unsupportedOption: '{{option}} 옵션에 해당하는 기능이 없습니다.',
  noFilesOrGateways: '디렉터리 목록, 이 파일 옵션, FastCGI 같은 게이트웨이는 지원하지 않습니다',
  staplingAutomatic: 'Haechi는 인증서의 OCSP 응답자에게서 응답을 받아 자동으로 스테이플링합니다.',
  metricsReplace: '콘솔과 /api/v1/metrics가 상태 페이지를 대신합니다.',
  nodeResolvers: '노드의 리졸버를 사용합니다. 다른 리졸버는 `dns.resolvers`에 설정하세요.',
  tracing:
    'nginx는 OTLP/gRPC로 내보냅니다. `tracing`에 OTLP/HTTP 엔드포인트를 지정하고 리스너에 `trace`를 설정하십시오.',
  insideSkippedBlock: '이 줄을 포함한 블록이 변환되지 않습니다.',
  invalidValue: '값이 올바르지 않아 기본값을 사용합니다.',
  outOfRange: '값이 범위를 벗어나 허용되는 가장 가까운 값을 사용합니다.',
  unsupportedVariableInValue: '값에 Haechi에 없는 변수가 있습니다.',

  includeMayControlAccess: '포함된 파일에 접근 규칙이 있을 수 있습니다. 모든 파일이 담긴 `nginx -T` 출력을 가져오세요.',
  includedDirectoryMissing:
    '포함된 파일에 접근 규칙이 있을 수 있습니다. `nginx -T` 출력을 가져오거나 해당 디렉터리도 복사하세요. 디렉터리가 비어 있다면 이 줄을 삭제하세요.',
  mayControlAccess: '{{name}}은(는) 변환되지 않으며 접근을 제어할 수 있습니다.',
  authenticationUnused: '응답이 먼저 전송되거나 안쪽 블록이 설정을 대체하므로 이 인증을 거치는 요청이 없습니다.',
  notAnAddress: '{{source}}은(는) 주소나 네트워크가 아닙니다.',
  otherClientAddress: 'nginx와 Haechi가 클라이언트 주소를 서로 다른 곳에서 가져옵니다.',
  noRealIpHeader: '이 리스너는 클라이언트 주소를 헤더에서 가져오지 않습니다. `clientAddress`를 참고하세요',
  unsupportedCondition: '해석할 수 없는 조건입니다.',
  unsupportedVariable: '변수 {{variable}}은(는) 지원하지 않습니다.',
  fileTestsFail: '이 파일 검사는 변환할 수 없어 파일이 없다고 가정합니다. `static.tryFiles`를 참고하세요.',
  flagFile: '파일이 없다고 가정합니다. 사이트를 점검 상태로 바꾸려면 파일 대신 `maintenance`를 사용하세요.',
  fileTestSharesRoute:
    '파일이 있을 때와 없을 때 같은 라우트를 사용하므로 응답 헤더가 같고 양쪽의 접근 규칙이 모두 적용됩니다.',
  notCombinable: '이 규칙과 주변 규칙을 라우트로 합칠 수 없습니다.',
  denyWins: '앞에서 허용했더라도 여기서 차단하면 차단됩니다.',

  locationsUnreachable: 'location을 보기 전에 server가 모두 응답합니다.',
  locationNeverMatches: '이 location과 일치하는 요청이 없습니다.',
  listenerSetting: '리스너 전체에 적용되는 설정입니다. server에 지정하십시오.',
  listenerAccessLog: '액세스 로그는 리스너 전체에 설정됩니다.',
  noAccelRedirect:
    'X-Accel-Redirect는 지원하지 않습니다. 헤더는 제거되고, 클라이언트는 이 internal location 대신 멤버의 응답을 받습니다.',
  serverAssumed: '파일에 server 블록이 없어 포트 80으로 가정하며, 실제 서버의 접근 규칙은 포함되지 않습니다',
  environmentUnset: '{{name}}: 환경 변수로 보입니다. `--env {{name}}=VALUE`로 값을 지정하세요',
  unsupportedRoot:
    '디렉터리는 요청에 따라 달라지지 않는 절대 경로여야 하며, location이 슬래시로 끝나면 alias도 슬래시로 끝나야 합니다',
  unsupportedCandidate: '지원하지 않는 파일 이름이므로 찾지 않습니다: {{name}}',
  directoryOnEachNode:
    '디렉터리가 각 노드에 있어야 하며, 디렉터리 밖으로 향하는 링크는 따라가지 않습니다. 디렉터리로의 리디렉션은 상대 경로이며, ETag와 일부 미디어 유형은 nginx와 다릅니다.',
  fallbackLost: '파일을 찾지 못한 요청은 {{target}} 대신 오류 응답을 받습니다',
  fallbackSharesRoute: '파일과 대체 대상({{target}})이 하나의 라우트를 사용하므로 응답 헤더와 인증이 같습니다',
  routeSelectedAgain:
    '새 경로는 새 요청처럼 처리됩니다. 서버의 규칙이 다시 적용되고 internal location은 404로 응답합니다',
  encodedSlashRefused: '이 서버의 규칙이 디코딩된 경로를 검사하므로 %2F가 있는 경로에는 400으로 응답합니다',
  emptyKeyLimited: '키가 비어 있는 요청도 제외되지 않고 클라이언트 주소별로 제한됩니다',
  noExpiresHeader: 'Cache-Control만 설정하고 Expires는 설정하지 않습니다',
  noInternalRedirects: '내부 리디렉션은 지원하지 않습니다.',
  filesFallBack: '이 location의 파일은 제공하지 않으므로 모든 요청을 {{location}}에서 처리합니다',
  noDefaultRoot:
    '어느 location과도 일치하지 않는 경로는 404를 받습니다. nginx는 `root`가 없으면 환영 페이지가 있는 기본 디렉터리를 제공합니다',
  noFiles: '이 location의 파일은 제공하지 않습니다',
  locationWithoutAction: 'location에 proxy_pass, return 또는 제공할 수 있는 파일이 없어 404로 응답합니다',
  rewriteMayBypass: '재작성된 경로가 `set`이나 원래 URI에 의존하는 규칙으로 이어질 수 있습니다',
  unsupportedRewrite: 'rewrite가 지원하지 않는 변수를 사용하거나, 그 결과에 같은 블록의 규칙이 더 적용됩니다',

  badSplitEntry: '비율에는 백분율과 upstream이 필요합니다.',
  splitBySource: '비율은 같지만 속하는 클라이언트가 달라집니다.',
  splitPerRequest: '요청마다 새로 나눕니다(클라이언트 주소별로 나누려면 `split: source`).',
  unsupportedVariableInTarget: '대상에 Haechi에 없는 변수가 있어 라우트가 502로 응답합니다.',
  upstreamAsDnsName: '업스트림 {{name}}이(가) 없어 DNS 이름으로 간주합니다.',
  queryInTarget: '대상에 자체 쿼리 문자열을 지정할 수 없습니다.',
  retryConditionsLost: '{{conditions}} 조건에서는 요청을 재시도하지 않습니다.',
  retriesLimited: '요청은 최대 {{limit}}개의 다른 멤버에서 재시도합니다.',
  oneMemberTimeout: '요청을 보내는 동안에도 더 짧은 읽기 제한 시간이 적용됩니다. `timeouts.serverIdle`을 참고하십시오.',
  variableServerName: '서버 이름은 요청에 따라 달라질 수 없습니다.',
  statusOutOfRange: '응답 상태 코드는 200~599입니다.',
  respondsWith403: '403으로 응답합니다.',
  redirectIgnoresBody:
    '요청 본문이 너무 크면 nginx는 413으로 응답하지만, Haechi는 이 규칙을 비롯한 리디렉션을 그대로 보냅니다.',
  varyAutomatic: '압축을 사용하면 리디렉션과 오류에도 항상 Vary: Accept-Encoding이 추가됩니다.',
  bodyDropped: '본문이 16 KiB를 넘거나 지원하지 않는 변수를 사용하므로 본문 없이 응답합니다',
  unsupportedRedirect: '리디렉션 대상이 비어 있거나 지원하지 않는 변수를 사용합니다',
  errorPageUnavailable:
    '페이지를 서버의 파일이나 고정된 텍스트로 가져올 수 없습니다. 리스너의 `errorPages`를 참고하세요.',
  errorPageLocalOnly: '이 페이지는 Haechi 자체 오류에 사용되며 상태 코드는 유지됩니다.',

  unknownZone: '해당 zone을 알 수 없습니다.',
  unsupportedRateKey: '제한의 키가 지원하지 않는 변수를 사용합니다',
  oneRateKey: '라우트의 요청 빈도 제한은 하나인데 이 제한들은 키가 서로 다릅니다.',
  ratesCombined: '라우트의 요청 빈도 제한은 하나이므로 이 줄들 중 가장 낮은 빈도와 가장 작은 버스트를 사용합니다.',
  limitByAddress: '한 클라이언트 주소의 모든 요청을 함께 세며, 예외인 클라이언트는 없습니다.',
  dryRun: 'dry run에서는 아무것도 거부하지 않으므로 이 제한을 제외합니다.',
  connectionLimit:
    '서버들의 제한 중 가장 낮은 값이 리스너 전체에 적용됩니다. 유휴 연결도 세며, 초과한 연결은 응답 없이 닫습니다.',
  ratePerLocation: 'location마다 따로 셉니다.',
  ratePerLocationWith429: 'location마다 따로 세며, {{status}}이(가) 아니라 429로 응답합니다.',
  unsupportedConnectionKey: '연결은 주소, 리스너, 풀별로 제한합니다.',

  tooManyHeaders: '라우트 하나에 헤더를 최대 {{limit}}개 설정할 수 있습니다.',
  hostUnchanged: '멤버는 클라이언트가 보낸 Host 헤더를 포트와 함께 그대로 받습니다.',
  forwardedFor: 'X-Forwarded-For에는 클라이언트의 주소가 있습니다.',
  forwardedProto: 'X-Forwarded-Proto로 TLS 접속 여부를 알립니다.',
  cookieFlagsLost: '이 쿠키 플래그는 설정되지 않습니다. `rewriteResponse.cookieFlags`에 쿠키 이름을 각각 지정하십시오.',
  authorizationRemoved:
    '클라이언트의 Authorization 헤더는 인증이 없는 라우트에서도 이 리스너의 멤버에 전달되지 않습니다.',
  forwardedForAppended:
    '앞단 프록시의 주소가 X-Forwarded-For에 추가됩니다. 클라이언트 주소만 보내려면 `clientAddress`와 `forwardedHeaders: replace`를 설정하십시오.',
  forwardedProtoFromProxy: '앞단 프록시가 보낸 경우에만 멤버가 `X-Forwarded-Proto: https`를 받습니다.',
  hostKeepsCase: '`$host`는 클라이언트가 보낸 대소문자를 유지합니다. nginx는 소문자로 바꿉니다.',
  upgradesPassed: 'WebSocket 업그레이드가 멤버에 전달됩니다. nginx는 여기서 Upgrade 헤더를 제거합니다.',
  forwardedNotPassed:
    '클라이언트가 보낸 X-Forwarded-For와 -Proto는 리스너에 `forwardedHeaders: append`가 있어야 멤버에 전달됩니다.',
  upgradesRefused:
    '이 값이 비어 있거나 지원되지 않으면 업그레이드(WebSocket) 요청에 403으로 응답합니다. nginx는 일반 요청으로 전달합니다.',
  upgradesAutomatic: '업그레이드(WebSocket)와 연결 유지에는 규칙이 필요하지 않습니다.',
  onlyFixedRewrites: '리디렉션과 쿠키에서는 고정된 문자열만 바꿀 수 있습니다.',

  http3Off: '`http3 off`로 이 서버의 HTTP/3이 꺼져 있습니다.',
  http3ForAll: '리스너의 모든 서버와 주소에 HTTP/3이 켜집니다.',
  wildcardConflict: '다른 리스너가 특정 주소에서 이 포트를 사용합니다. 와일드카드 대신 각 주소를 지정하세요.',
  combinedAccessLog: '데이터 디렉터리의 access.log에 combined 형식으로 기록합니다.',
  jsonAccessLog: '데이터 디렉터리의 access.log에 JSON 형식으로 기록합니다.',
  settingsOfDefaultServer:
    '오류 페이지, 제한 시간, 한도, 로그는 리스너 단위이므로 기본 server({{line}}행)의 값을 사용합니다.',
  http2ForAll: '리스너의 모든 서버에 HTTP/2가 켜집니다.',
  streamLimitOfDefaultServer: '스트림 제한은 리스너의 기본 서버 설정을 따릅니다.',

  oldTlsOff: 'OpenSSL 3을 쓰는 nginx처럼 TLS 1.0과 1.1은 꺼 둡니다. 켜려면 `tls.profile: insecure`를 설정하십시오.',
  largeBodiesRefused:
    'Content-Length가 없는 본문이 {{bytes}}바이트를 넘으면 413을 반환합니다. 더 큰 본문을 받으려면 `requestBuffering.maxBytes`와 `requestBuffers.maxDiskBytes`를 늘리십시오.',
  tlsOfDefaultServer: 'TLS 설정은 리스너의 기본 server({{line}}행)에서 가져옵니다.',
  clientAuthPerListener: '클라이언트 인증서는 리스너 전체에 설정되므로 이 서버에는 별도의 주소나 포트가 필요합니다.',
  clientAuthNeedsCa: '클라이언트 인증서는 인증 기관이 있어야 검증할 수 있습니다.',
  revocationLists: '폐기 목록은 인증 기관과 함께 가져옵니다(`haechi certificate put --revocations`).',
  chainDepth: '인증서 체인의 길이를 제한하지 않습니다.',
  oneClientCa: '리스너에는 클라이언트 인증서용 인증 기관을 하나만 둘 수 있습니다.',
  noCertificate: '이 리스너의 인증서를 찾지 못했습니다. 인증서를 {{name}} 이름으로 저장하세요.',

  oneTlsTarget: 'TLS 1.2 이전 버전의 클라이언트도 다른 TLS 클라이언트와 같은 풀로 갑니다.',
  alpnOffered: '이 항목은 제시한 프로토콜 중에 정확히 {{protocol}}이(가) 있는 모든 클라이언트와 일치합니다.',
  noProxyPass: 'proxy_pass가 없습니다.',
  onlySniRouting: 'TCP 연결만 TLS 서버 이름, 클라이언트 주소, 서버 포트로 라우팅할 수 있습니다.',
  datagramGroups: '각 송신자는 한 멤버에 머뭅니다. `udpBalance: datagram`은 데이터그램마다 멤버를 선택합니다.',
  variableTarget: '보낼 곳이 변수에 따라 달라질 수 없습니다.',
  noUsableTarget: '그 뒤에 해석할 수 있는 설정이 없습니다.',
  unsupportedServerName: '서버 이름은 전체 이름이거나 와일드카드(`hostnames` 사용)입니다.',
  noSniUsesDefault: '이름을 요청하지 않은 클라이언트는 나머지와 같은 곳으로 보냅니다.',

  badMember: '멤버에는 IP 주소나 DNS 이름과 TCP 또는 UDP 포트가 필요합니다.',
  optionOfFirstServer: '{{option}}은(는) 첫 서버의 값을 풀의 모든 멤버에 사용합니다.',
  unsupportedServerOption: 'server의 {{option}} 옵션에 해당하는 기능이 없습니다.',
  membersDisabled: '{{name}}은(는) 변환되지 않으며 접근을 제어할 수 있으므로 해당 멤버를 비활성화합니다.',
  ntlmAutomatic: '이 설정 없이도 NTLM을 사용하는 연결은 해당 클라이언트에 고정됩니다.',
  checkLost:
    '헬스 체크를 제외합니다. 이름이 있는 upstream으로 가는 `proxy_pass`가 필요하며, upstream마다 8개까지 가능합니다. 대신 `pools[].healthCheck`를 설정하십시오.',
  checkTestLost: '헬스 체크가 이 조건 없이 실행되므로, 이 조건만 실패하는 멤버는 정상으로 남습니다.',
  randomTwo: '둘을 뽑아 더 한가한 멤버로 보냅니다.',
  wholeAddressHashed:
    '클라이언트 주소 전체를 해시하므로 멤버에 저장된 세션은 전환할 때와 주소가 /24 안에서 바뀔 때 끊어집니다.',
  stateShared: '이 설정 없이도 모든 워커와 노드가 상태를 공유합니다.',
  queueNeedsLimit: 'max_conns가 없으면 대기열에서 기다리지 않습니다. 정상 멤버가 없는 동안 요청을 거부합니다.',
  weightsScaled: '가중치를 최대 {{limit}}에 맞게 비례 조정하고 반올림했습니다.',
  unsupportedHashKey: '{{key}}은(는) 해시할 수 없어 라운드 로빈을 사용합니다.',
  keysRemapped: '키가 nginx와 다른 멤버로 가므로 멤버에 저장된 세션은 전환할 때 끊어집니다.',
  onlyStickyCookie: 'sticky cookie만 지원합니다.',
  cookieReissued: '기존 클라이언트는 새 쿠키를 받고 멤버가 바뀔 수 있으므로 전환할 때 세션이 끊어질 수 있습니다.',
  unusedUpstream: '이 upstream을 사용하는 리스너가 없습니다.',
  separatePool: '별도 설정이 있어 다른 풀({{name}})로 만들었습니다. 멤버의 연결은 따로 셉니다.',
  separatePoolState:
    '프록시 설정이 달라 별도의 풀({{name}})이 필요하며, `max_conns` 집계와 고정 세션을 공유하지 않습니다.',
}
