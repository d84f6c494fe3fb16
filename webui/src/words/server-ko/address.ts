/** Korean messages about forwarded client addresses, Unix sockets, shared ports and files of addresses. */
import type { addressMessages } from '../../../../messages/en/address.ts'
import type { Translation } from '../../../../messages/message.ts'

export const address: Translation<typeof addressMessages> = {
  noTrustedProxies: '`trusted` 또는 `trustedLists`에 프록시 주소가 필요합니다',
  malformedHeader: '신뢰하는 프록시가 보낸 {{header}} 헤더에 올바른 클라이언트 주소가 없습니다.',
  bansBehindProxy: '클라이언트가 프록시를 거쳐 연결합니다(`clientAddress`)',
  bansOnSharedPort: '다른 리스너가 특정 주소에서 같은 포트를 사용합니다',
  portOfCluster:
    '{{node}}에서 {{purpose}}에 사용하는 {{transport}} {{where}}과(와) 충돌합니다. 다른 포트나 주소를 선택하세요',
  forApi: 'API와 콘솔',
  forConsensus: '복제와 하트비트',
  forQuic: '노드 간 HTTP/3 전달',
  forVipLock: '루프백 VIP 잠금',
  forSetting: '`{{setting}}` 섹션',
  portOfNode: '{{where}}은(는) 이 노드의 API 포트 또는 클러스터 포트와 충돌합니다',
  vipOfMachine: '{{address}}은(는) {{node}}의 주소입니다. VIP에는 사용하지 않는 주소가 필요합니다',
  sourceOfWitness: '{{address}}은(는) 위트니스 {{node}}의 주소입니다. VIP나 노드의 주소를 사용하세요',
  rangeOrEntries:
    '주소 두 개는 범위일 수도, 항목 두 개일 수도 있습니다. {{range}} 형식으로 쓰거나 한 줄에 하나씩 쓰세요',
  entryOrNetmask: '";" 뒤의 {{found}}은(는) 항목일 수도, 넷마스크일 수도 있습니다. 넷마스크는 "/" 뒤에 쓰세요',
  entryOrComment: '";" 뒤의 {{found}}은(는) 항목일 수도, 주석일 수도 있습니다. 별도의 줄에 쓰거나 "#"을 사용하세요',
  afterSlash: '"/" 뒤에는 접두어 길이나 넷마스크가 와야 합니다. 입력한 값: {{found}}',
  tooManyPrefixes: '접두어는 최대 {{limit}}개입니다',
  notNginxRule: '`allow` 또는 `deny`와 주소나 네트워크 하나가 와야 합니다. 입력한 값: {{found}}',
  ruleForAll:
    '여기서 `{{action}} all`은 모든 클라이언트를 똑같이 처리하므로 목록으로 나타낼 수 없습니다. 주소만 등록하려면 이 줄을 삭제하세요',
  ruleAfterAll: 'nginx는 `allow all`이나 `deny all` 뒤의 항목을 적용하지 않습니다. 삭제하거나 위로 옮기세요',
  mixedRules:
    '`allow`와 `deny`가 섞이면 순서에 따라 결과가 달라지는데, 목록에는 순서가 없습니다. 한 종류만 남기거나 `haechi import`를 사용하세요',
  oppositeRules: '`{{action}}` 줄이지만 이 목록은 {{usedTo}} 용도로 사용 중입니다. 다른 목록에 저장하세요',
  range: '"{{address}}"은(는) 범위입니다. 주소를 하나씩 나열하세요',
  labels:
    '열 제목이나 주소 옆의 이름이 별도의 서버로 추가됩니다: {{names}}. 이름을 지우거나, 서버가 맞다면 포트를 붙이세요',
  socketPath: '`unix:`와 공백 없는 ASCII 107자 이하의 절대 경로(예: unix:/run/app.sock)',
  socketPort: 'Unix 소켓에는 포트가 없습니다. 삭제하세요',
  socketConflict: 'Unix 소켓은 {{name}}의 `{{setting}}` 설정과 함께 사용할 수 없습니다',
  socketServerName: 'Unix 소켓에는 검증할 이름이 없습니다. `tls.serverName` 또는 `tls.verifyName: false`를 설정하세요',
  socketForbidden: 'Unix 소켓 멤버는 관리자만 사용할 수 있습니다.',
  managementSocket: 'Haechi의 관리 소켓은 멤버가 될 수 없습니다',
  nameCheckNeedsAuthority: '공인 CA의 인증서는 누구나 받을 수 있으므로 `verify`와 `authority`가 필요합니다',
  invalidServer: '"{{text}}": 10.0.0.21:8080, app.internal, https://[2001:db8::1] 같은 서버 주소가 아닙니다',
  hasPath: '"{{text}}"에서 경로와 쿼리를 제거하세요',
  hasCredentials: '사용자 이름이나 비밀번호를 포함할 수 없습니다',
  mixedSchemes: '서버는 모두 HTTP이거나 모두 HTTPS여야 합니다',
  canaryScheme: '호스트와 포트만 쓰세요. 이 카나리는 트래픽을 나눠 받는 기존 서버가 TLS를 쓰면 TLS를 씁니다',
}
