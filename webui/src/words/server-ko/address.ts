/** Korean messages about forwarded client addresses, Unix sockets and shared ports. */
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
}
