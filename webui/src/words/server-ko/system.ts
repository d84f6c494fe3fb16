/** Korean messages of machine administration. */
import type { systemMessages } from '../../../../messages/en/system.ts'
import type { Translation } from '../../../../messages/message.ts'

export const system: Translation<typeof systemMessages> = {
  notAppliance: '이 장비는 어플라이언스가 아닙니다. 운영 체제의 도구를 사용하세요.',
  badValue: '`{{field}}` 값이 올바르지 않습니다.',
  badHost: '`{{field}}` 값은 스킴과 포트가 없는 IP 주소 또는 호스트 이름이어야 합니다.',
  badAddress: '`{{field}}` 값은 IP 주소여야 합니다.',
  portWithoutTransport: '`port`는 tcp, udp 프로토콜에서만 사용할 수 있습니다.',
  noInterface: '설정된 {{name}} 인터페이스가 없습니다. 선택 가능: {{names}}.',
  notInstalled: '이 장비에 {{program}} 프로그램이 설치되어 있지 않습니다.',
  captureFailed: '캡처에 실패했습니다: {{cause}}',
  busy: '이 장비에서 실행 중인 진단이나 다운로드가 너무 많습니다. 끝난 뒤 다시 시도하세요.',
  tooLarge: '결과가 너무 큽니다.',
  nodesOnly: '노드만 작업을 보낼 수 있습니다.',
  notConnected:
    '{{name}} 장비가 이 노드에 연결되어 있지 않습니다. API 포트에 접근할 수 있는 같은 릴리스의 어플라이언스여야 합니다.',
  noResult: '{{name}} 장비가 제때 결과를 보내지 않았습니다. 변경이 적용되었는지 알 수 없습니다.',
  unreachable: '{{name}} 장비로 보낸 요청이 실패했습니다({{cause}}). 연결 상태와 릴리스를 확인하세요.',
  wouldInterrupt: '{{name}} 장비를 중지하면 트래픽이 끊길 수 있습니다: {{cause}}. 계속하려면 강제 실행하세요.',
  noOtherNode: '넘겨받을 수 있는 다른 노드가 없습니다',
  updateRunning: '롤링 업데이트가 진행 중입니다',
  otherStopping: '{{name}} 장비에 중지를 요청한 지 1분이 지나지 않았습니다',
  noSavedSettings: '{{name}}의 저장된 설정이 없습니다. `haechi system saved`로 목록을 확인하세요.',
  unusedCard: '저장된 설정은 {{name}} 인터페이스를 사용하지 않습니다. 사용하는 인터페이스: {{names}}.',
  missingCard: '이 장비에는 {{to}} 인터페이스가 없습니다. {{from}}을(를) 다음 중 하나에 할당하세요: {{names}}.',
  sharedCard: '{{names}}이(가) 같은 인터페이스 {{to}}에 할당되었습니다. 서로 다른 인터페이스에 할당하세요.',
  renamedCard: '{{from}}이(가) {{to}}에 할당됩니다. 이 인터페이스나 그 VLAN을 지정한 VIP를 확인하세요.',
  droppedCard: '{{from}} 인터페이스는 제외됩니다. 이 인터페이스나 그 VLAN을 지정한 VIP를 확인하세요.',
  addressKept: '이 장비는 {{saved}} 대신 클러스터가 사용하는 주소 {{address}}을(를) 유지합니다.',
  addressLost:
    '이 설정을 적용하면 클러스터가 사용하는 주소 {{address}}이(가) 사라집니다. 먼저 장비 화면의 메뉴에서 주소를 {{saved}}(으)로 변경하세요.',
  addressInUse:
    '{{address}}은(는) {{name}}의 주소입니다. 이 장비로 대체하려면 먼저 클러스터에서 {{name}}을(를) 제거하세요.',
  localOnly: '복원되지 않는 설정: {{names}}. 장비에서 시드로 변경하세요.',
  neverSynchronized: '유효한 응답을 보낸 시간 서버가 없습니다',
  synchronizationLost: '3시간 동안 유효한 응답을 보낸 시간 서버가 없습니다',
}
