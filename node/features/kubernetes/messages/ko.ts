/** Kubernetes 연동의 문제. */
import type { kubernetesMessages } from './en.ts'
import type { Translation } from '../../../../messages/message.ts'

export const kubernetes: Translation<typeof kubernetesMessages> = {
  // API 클라이언트와 EndpointSlice.
  connectionFailed: 'Kubernetes API 서버 연결 실패: {{cause}}',
  timeout: 'Kubernetes API 서버가 {{seconds}}초 안에 응답을 마치지 않았습니다.',
  unauthorized: 'Kubernetes API 서버가 토큰 또는 클라이언트 인증서를 거부했습니다(상태 401).',
  status: 'Kubernetes API 서버의 응답: 상태 {{status}}',
  statusWithDetail: 'Kubernetes API 서버의 응답(상태 {{status}}): {{detail}}',
  invalidResponse: '올바른 Kubernetes API 응답이 아닙니다.',
  responseTooLarge: 'Kubernetes API 서버의 응답이 {{limit}}바이트를 넘습니다.',
  tooManyObjects: 'Kubernetes API 서버에 해당하는 오브젝트가 {{limit}}개보다 많습니다.',
  processingFailed: 'Kubernetes API 서버의 오브젝트 처리 실패: {{cause}}',
  invalidObjectName: '"{{name}}"은(는) 올바른 Kubernetes 오브젝트 이름이 아닙니다.',
  noSlices: 'Service {{service}}이(가) 없거나 EndpointSlice가 없습니다.',
  sliceSkipped: 'EndpointSlice {{name}}은(는) 주소 유형이 IPv4나 IPv6가 아니므로({{addressType}}) 건너뜁니다.',
  slicesWithoutPorts: 'Service {{service}}의 엔드포인트에 포트가 없습니다. `port`를 지정하십시오.',
  ambiguousSlicePort: 'Service {{service}}의 포트가 하나가 아닙니다({{ports}}). `portName` 또는 `port`를 지정하십시오.',
  unknownSlicePort: 'Service {{service}}의 엔드포인트에 포트 {{port}}이(가) 없습니다. 있는 포트: {{ports}}',
  clientClosed: 'Kubernetes API 서버와의 연결을 닫았습니다.',

  // Service와 Ingress 컨트롤러.
  needsCluster:
    'Kubernetes 컨트롤러에는 클러스터가 필요합니다. haechi init과 haechi start로 시작하거나 이 필드를 삭제하십시오.',
  badAddressRange: '주소, 범위(예: 192.0.2.10-192.0.2.20) 또는 호스트 비트가 없는 프리픽스여야 합니다.',
  emptyAddressPool: '주소 풀에 주소가 하나 이상 필요합니다.',
  addressOutsidePool: '요청한 주소 {{address}}이(가) 주소 풀에 없습니다.',
  addressInUse: '요청한 주소 {{address}}은(는) 사용 중입니다.',
  poolExhausted: '주소 풀에 남은 IPv{{family}} 주소가 없습니다.',
  badAddressRequest: '"{{address}}"은(는) 요청할 수 없습니다. Service의 IP 패밀리마다 주소를 하나만 지정하십시오.',
  tooManyPorts: 'Service의 포트는 최대 {{max}}개입니다.',
  unsupportedProtocol: '포트 {{port}}의 프로토콜이 {{protocol}}입니다. TCP와 UDP만 지원합니다.',
  portTaken: '포트 {{port}}은(는) Haechi 노드의 다른 프로그램이 사용 중입니다.',
  noNodePort: 'Service {{service}}의 포트 {{port}}에 노드 포트가 없습니다.',
  resourceBackend: '리소스 백엔드는 지원하지 않습니다. Service를 사용하십시오.',
  backendMissing: 'Service {{service}}이(가) 없습니다.',
  backendPortMissing: 'Service {{service}}에 TCP 포트 {{port}}이(가) 없습니다.',
  externalName: 'Service {{service}}은(는) 지원하지 않는 ExternalName 유형입니다.',
  appProtocolIgnored:
    'appProtocol {{protocol}}을(를) 지원하지 않으므로 Service {{service}}의 포트 {{port}}에 HTTP/1.1을 사용합니다.',
  backendNotVerified:
    '{{annotation}}에서 요구하는 인증서 검증을 지원하지 않으므로 Service {{service}}에 대한 요청에 503으로 응답합니다.',
  tooManyPaths: 'Ingress의 경로와 기본 백엔드는 최대 {{max}}개입니다.',
  unsupportedPath:
    '경로 "{{path}}"은(는) 지원하지 않습니다. *, ?, #을 제외한 출력 가능한 문자로, 퍼센트 인코딩 후 2048자 이내여야 합니다.',
  hostTaken: '호스트 {{host}}은(는) 네임스페이스 {{namespace}}의 Ingress가 사용합니다.',
  guardNotEnforced:
    '접근을 제한할 수 있는 다음 어노테이션을 지원하지 않으므로 요청에 403으로 응답합니다: {{annotations}}',
  noRoomToBlock:
    '403 라우트가 한도를 넘으므로 요청에 404로 응답하며, 이 네임스페이스에서 해당 호스트와 일치하는 다른 라우트를 모두 제거합니다.',
  pathClosed: '{{path}}은(는) 차단된 Ingress {{other}}의 요청을 받을 수 있으므로 서비스하지 않습니다.',
  annotationsIgnored: '다음 어노테이션은 지원하지 않으므로 적용되지 않습니다: {{annotations}}',
  directivesIgnored: 'configuration-snippet의 다음 부분은 적용되지 않습니다: {{directives}}',
  canaryIgnored: '{{annotation}}을(를) 지원하지 않으므로 이 Ingress는 요청을 받지 않습니다.',
  annotationValue: '{{annotation}}: "{{value}}" 값은 지원하지 않습니다. 올바른 값의 예: {{example}}',
  annotationCapped: '{{annotation}} 값을 최댓값인 {{max}}초로 줄였습니다.',
  bufferingCapped:
    'proxy-body-size: proxy-request-buffering이 off가 아니면 Content-Length가 없는 본문이 {{bytes}}바이트를 넘을 때 413을 반환합니다.',
  annotationVariable: '{{annotation}}: {{variable}} 변수는 지원하지 않습니다.',
  canaryWithoutMain:
    '이 네임스페이스에 {{path}} 경로를 Service로 전달하는 Ingress가 없어 카나리가 요청을 받지 않습니다.',
  canaryGuardDiffers: '기본 Ingress의 {{annotation}} 값이 달라 카나리가 {{path}} 요청을 받지 않습니다.',
  canaryInherits: '카나리는 기본 Ingress의 값을 사용하므로 다음 어노테이션은 적용되지 않습니다: {{annotations}}',
  passthroughNeedsHost: 'ssl-passthrough는 와일드카드가 아니고 / 경로가 있는 호스트에만 적용됩니다.',
  passthroughBlocked: 'ssl-passthrough가 {{guard}} 설정을 우회하게 되므로 {{host}} 호스트를 차단합니다.',
  passedThrough:
    'Ingress {{other}}에서 이 호스트에 ssl-passthrough를 사용하므로 {{path}} 경로는 HTTPS 요청을 받지 않습니다.',
  pathTaken: '{{path}}은(는) 이미 Ingress {{other}}에서 라우팅합니다.',
  defaultBackendTaken: 'Ingress {{other}}의 기본 백엔드를 대신 사용합니다.',
  secretMissing: 'kubernetes.io/tls 유형의 Secret {{secret}}이(가) 없습니다.',
  secretInvalid: 'Secret {{secret}}을(를) 사용할 수 없습니다: {{cause}}',
  invalidResult: '변환한 설정이 올바르지 않습니다: {{cause}}',
  notApplied: '변경을 적용하지 못했습니다: {{cause}}',
  gatewayApiUnreadable: 'Gateway API를 읽을 수 없어 사용하지 않습니다(필요한 권한은 rbac.yaml 참고): {{cause}}',
  gatewayApiMissing: '다음 Gateway API 종류는 지원하는 버전의 CRD가 없어 서비스하지 않습니다: {{kinds}}',
  tooManyReferences:
    '{{object}}을(를) 읽지 않습니다. 참조할 수 있는 Secret과 ConfigMap은 최대 {{total}}개, 네임스페이스당 {{perNamespace}}개입니다.',
  objectsRefused: '거부되었거나 이전 버전인 오브젝트 {{total}}개',
  notListed: '첫 오브젝트 목록을 기다리는 중입니다.',
  expectedName: 'Kubernetes 이름(소문자, 숫자, 하이픈 최대 63자)이어야 합니다.',
}
