/** xDS 서버 메시지. */
import type { Translation } from '../../../../messages/message.ts'
import type { xdsMessages } from './en.ts'

export const xds: Translation<typeof xdsMessages> = {
  secret: '공백을 제외한 인쇄 가능한 ASCII 문자 24~128자',
  host: '포트를 제외한 소문자 호스트 이름',
  forbidden: 'xDS 서버는 관리자만 변경할 수 있습니다. 변경된 내용은 없습니다.',
  scheduleForbidden: 'xDS 서버는 관리자만 변경할 수 있습니다.',
  needsCluster: 'xDS에는 클러스터가 필요합니다. 노드가 하나여도 됩니다.',
  portRequired: '`port`와 `certificate`, 또는 `plaintextPort`를 지정하십시오.',
  certificateWithPort: '`port`는 TLS를 사용하므로 `port`와 `certificate`를 함께 지정하거나 모두 생략하십시오.',
  samePort: '`port`와 달라야 합니다.',
  portTaken: '리스너 {{name}}도 TCP 포트 {{port}}을(를) 사용합니다.',
  plaintext: '이 포트에서는 토큰과 멤버 주소가 암호화되지 않습니다. 신뢰할 수 있는 네트워크에서만 사용하십시오.',
  noCredentials: 'xDS 자격 증명이 없어 모든 클라이언트가 거부됩니다.',
  off: 'xDS 서버가 꺼져 있습니다. 구성의 최상위에 `xds`를 추가하십시오.',
  hostUnused: '`listener`가 없으면 효과가 없습니다.',
  badListener: '컨트롤러가 관리하지 않는 http 또는 https 리스너가 필요합니다. {{name}}은(는) 해당하지 않습니다.',
  noRoutes: '리스너 {{name}}에 호스트 {{host}}의 라우트나 기본 풀이 없습니다.',
  tooManyRoutes: '이 호스트의 라우트에 필요한 xDS 라우트가 {{max}}개를 넘습니다.',
  unsupported:
    '풀 {{pool}}의 xDS 클라이언트는 이 설정을 적용할 수 없습니다. 설정을 제거하거나 해당 풀의 `xds`를 변경하십시오.',
  unmarkedDestination: '풀 {{pool}}의 xDS 클라이언트가 `xds`가 없는 풀 {{name}}(으)로 전달됩니다.',
  needsPort: 'xDS 클라이언트에는 각 멤버의 IP 주소와 포트가 필요합니다.',
  proxyOnly: '프록시를 거치는 트래픽에만 적용되며 xDS 클라이언트에는 적용되지 않습니다.',
  ownTls:
    'TLS 설정은 xDS 클라이언트에 전송되지 않습니다. 각 클라이언트가 자체 TLS 자격 증명으로 멤버를 직접 검증해야 합니다.',
  bypassed: 'xDS 클라이언트는 리스너 {{name}}의 라우트와 보호 설정을 거치지 않고 멤버에 직접 연결합니다.',
  notServed: '`xds`가 설정된 풀 중에 {{pool}}이(가) 없습니다.',
  chooseCredential: '자격 증명 중 하나를 선택하십시오: {{names}}',
  tokenPrinted: '풀 {{pool}}의 부트스트랩 파일에 담긴 자격 증명 {{credential}}의 토큰',
  noPlaintext: 'xDS 서버에 `plaintextPort`가 없습니다.',
  caUnused: 'TLS를 사용하지 않으면 CA 파일은 효과가 없습니다.',
  serverRequired: '인증서에 포함된 서버 이름이나 주소를 지정하십시오.',
  badServer: '포트를 제외한 호스트 이름이나 IP 주소가 필요합니다.',
  unreadableSecret: 'xDS 자격 증명 {{name}}의 비밀 값을 복호화할 수 없습니다. 다시 입력하십시오.',
  missingCertificate: 'xDS 인증서 {{name}}을(를) 사용할 수 없습니다.',
  unknownNode: '`xds.listen`의 {{name}}은(는) 이 클러스터의 노드가 아닙니다.',
  failed: 'xDS 서버 오류: {{reason}}',
}
