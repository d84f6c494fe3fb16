/** keepalived 가져오기 안내. */
import type { keepalivedMessages } from '../../../../messages/en/keepalived.ts'
import type { Translation } from '../../../../messages/message.ts'

export const keepalived: Translation<typeof keepalivedMessages> = {
  atLine: '{{line}}행: {{why}}',
  blockNotClosed: '{{name}} 블록에 닫는 중괄호가 없습니다.',
  unexpectedClosingBrace: '닫는 중괄호에 맞는 블록이 없습니다.',
  unexpectedOpeningBrace: '여는 중괄호 앞에 키워드가 없습니다.',
  tooLarge: '매개변수와 include를 펼친 내용이 너무 큽니다.',
  nestedTooDeeply: 'include, 매개변수 또는 블록이 {{limit}}단계보다 깊게 중첩되어 있습니다.',
  conditionalLines: '조건부 행은 노드 {{id}} 기준으로 읽습니다. 다른 노드는 노드 이름(--node)으로 지정하십시오.',
  includeUnreadable: 'include를 읽지 못했습니다. {{cause}}',

  notNeeded: '해당하는 설정이 없으며 필요하지도 않습니다.',
  unsupported: '해당하는 기능이 없습니다.',
  notTranslated: '{{text}}: 변환하지 않습니다.',
  overridden: '뒤의 행이 이 설정을 대체합니다.',
  expectedNumber: '숫자가 필요합니다.',
  outOfRange: '가능한 가장 가까운 값을 사용합니다: {{value}}',
  notDefined: '{{name}}은(는) 파일에 정의되어 있지 않습니다.',
  noVrrp: 'Haechi 노드는 VRRP 대신 자체 클러스터 프로토콜을 사용합니다.',
  announcesItself: 'Haechi가 VIP를 이웃 장비에 직접 알립니다.',
  processSettings: '프로세스, 한도, 로그는 Haechi가 직접 설정합니다.',
  acceptsPackets: 'keepalived는 VIP 자체로 오는 패킷을 버릴 수 있지만 Haechi는 받습니다.',
  noNotifyScripts: '상태 변경 시의 스크립트와 메일은 가져오지 않습니다. 메일과 웹훅은 `alarms`에서 설정하십시오.',
  noSnmp: 'Haechi는 자체 MIB를 사용하며 D-Bus 인터페이스가 없습니다. `snmp`를 설정하거나 메트릭을 사용하십시오.',
  noTracking:
    '추적 설정은 가져오지 않습니다. 노드는 자신의 프록시에 장애가 나거나 멤버에 연결할 수 없으면 VIP를 넘깁니다.',
  noRoutes: 'Haechi는 VIP만 관리합니다. 경로, 규칙, 고정 주소는 각 노드의 네트워크 설정에서 지정하십시오.',

  noVirtualAddress: '인스턴스에 가상 주소가 없습니다.',
  notAnAddress: '{{text}}은(는) IP 주소가 아닙니다.',
  linkLocalVip: '링크 로컬 주소는 VIP로 쓸 수 없습니다.',
  duplicateVip: '이미 정의된 VIP입니다.',
  needsVirtualMac: '{{address}}에는 별도의 `virtualMac` 번호가 필요합니다.',
  unknownNodeName:
    '이 노드의 이름을 알 수 없습니다. 노드 이름(--node)을 지정하거나 `failover`에 `preferredNode`와 `preempt`를 설정하십시오.',
  unknownPreferredNode:
    '이 파일로는 우선순위가 가장 높은 노드를 알 수 없습니다. `failover`에 `preferredNode`와 `preempt`를 설정하십시오.',
  noPreemption: '선호 노드가 없으면 VIP는 현재 노드에 머뭅니다.',
  preferredNode:
    '{{node}}이(가) 선호 노드이고 나머지 노드의 순위는 같습니다. 이 이름의 노드가 있는지 확인하십시오. 선점은 `preemptDelay`(기본값 30초)가 지난 뒤에 합니다.',
  ignoredWithMaster: 'keepalived는 state MASTER일 때 이 설정을 무시하지만 Haechi는 적용합니다.',

  tooManyListeners: '리스너가 너무 많습니다.',
  badListener: '리스너에는 IP 주소와 포트가 필요합니다.',
  unsupportedProtocol: '리스너는 TCP 또는 UDP만 사용하므로 이 가상 서버는 제외합니다.',
  proxied: 'Haechi가 이 트래픽을 프록시하므로 멤버에는 클라이언트가 아닌 노드의 주소가 보입니다.',
  onePacket: '데이터그램에는 셀 연결이 없으므로 round-robin으로 분산합니다.',
  allPorts:
    '모든 포트를 받는 가상 서버에는 vrrp_instance의 주소, 한 가지 전달 방식, 각 검사의 `connect_port`가 필요합니다.',
  notAVip: '{{address}}은(는) 어느 vrrp_instance에도 없습니다. 노드의 주소가 아니라면 `vips`에 추가하십시오.',
  noDirectReturn:
    '`forward: direct`에는 vrrp_instance의 VIP, 하나의 주소 체계, 모든 서버에 공통인 DR 또는 IP-in-IP가 필요합니다. 그렇지 않으면 멤버는 자신의 주소에서 수신해야 하며 VIP를 가지면 안 됩니다.',
  directScheduler: '`forward: direct`는 부하가 아니라 가중 해시로 연결을 분산합니다.',
  directThreshold: '`forward: direct`에는 연결 수 제한이 없으므로 uthreshold는 생략됩니다.',
  directPersistence: '대신 `balance: hash`가 멤버 구성이 바뀌지 않는 동안 클라이언트를 같은 멤버로 보냅니다.',
  badRealServer: 'IP 주소와 포트(선택)가 필요합니다.',
  leastConnections: '대신 least-connections를 사용합니다.',
  memberIsListener: '멤버는 리스너와 같은 주소와 포트를 쓸 수 없습니다. 해당 장비의 주소를 사용하십시오.',
  weightRounded: '가중치를 최대 {{limit}}에 맞춰 줄였습니다. 반올림한 값: {{weight}}',
  persistenceGranularity: '세션 유지는 IPv4 주소 하나 단위로 합니다.',
  lowerThreshold: '연결 수가 `maxConnections`보다 적어지면 멤버가 바로 다시 연결을 받습니다.',

  tooManyChecks: '풀의 헬스 체크는 최대 {{max}}개이므로 멤버를 비활성화합니다.',
  sharedChecker: '풀의 헬스 체크는 하나이므로 이 서버에도 {{line}}행의 검사를 적용합니다.',
  initialState: 'keepalived는 검사에 성공할 때까지 멤버를 사용하지 않지만 Haechi는 그 전에 사용할 수 있습니다.',
  httpVersion: '헬스 체크는 HTTP/1.1을 사용합니다.',
  scriptCheck:
    '이 프로그램이 역할에 따라 멤버를 고를 수 있으므로 멤버를 비활성화했습니다. 검사 디렉터리에 {{script}} 이름으로 설치한 뒤 활성화하십시오.',
  fileCheck:
    '이 파일이 역할에 따라 멤버를 고를 수 있으므로 멤버를 비활성화했습니다. 같은 역할을 하는 검사를 작성한 뒤 활성화하십시오.',
  bodyCondition:
    '이 조건이 역할에 따라 멤버를 고를 수 있으므로 멤버를 비활성화했습니다. `expectBodyPattern`을 설정한 뒤 활성화하십시오.',
  noDigest: '본문을 다이제스트와 비교하지 않습니다. `expectBody`를 설정하십시오.',
  anyDnsResponse: '응답 코드와 관계없이 질의에 응답하면 정상으로 봅니다.',
  expectedHex: '와일드카드가 없는 16진수 바이트가 필요합니다.',
  udpTimeout:
    '유휴 UDP 세션은 IPVS의 300초가 아니라 30초 뒤에 끝납니다. `udpTimeout`을 늘리면 `maxConnections`도 늘리십시오.',
}
