import type { faultsMessages } from '../../../../messages/en/faults.ts'
import type { Translation } from '../../../../messages/message.ts'

export const faults: Translation<typeof faultsMessages> = {
  leaving: '장비가 곧 재시작됩니다',
  vip: '이 노드는 VIP {{name}}을(를) 보유할 수 없습니다({{reason}})',
  vips: '이 노드는 VIP {{name}} 외 {{more}}개를 보유할 수 없습니다({{reason}})',
  gatewayDown: '{{device}}에서 게이트웨이 {{address}}의 응답이 없습니다',
  routeGone: '{{device}}의 게이트웨이 {{address}} 경로가 사라졌습니다',
  trackedDown: '추적 주소 {{address}}의 응답이 없습니다',
  noDefaultRoute: 'VIP {{name}}의 인터페이스 {{device}}에 기본 경로가 없습니다. 다른 노드에는 있습니다',
  gatewayDrops: '{{device}}의 게이트웨이 {{name}}이(가) 다른 노드의 패킷은 처리하지만 이 노드의 패킷은 폐기합니다',
  forwardingStopped:
    '{{device}}의 게이트웨이 {{name}}이(가) 이 노드의 프로브를 더 이상 전달하지 않으며, 그 뒤로 연결한 클라이언트가 없습니다',
  routeLost: '{{device}}의 기본 경로가 사라졌으며, 그 뒤로 연결한 클라이언트가 없습니다',
  largePackets:
    '이 노드와 게이트웨이 {{name}} 사이에서 최대 크기 패킷이 손실됩니다. {{device}} 경로의 MTU를 확인하세요',
  trackedDrops: '추적 주소 {{name}}이(가) 다른 노드의 에코 요청에는 응답하지만 이 노드에는 응답하지 않습니다',
  portBlocked: '이 노드의 방화벽이 리스너 {{name}}의 포트 {{port}}을(를) 차단합니다',
  forwardingBlocked:
    '이 노드가 리스너 {{name}}의 포트 {{port}}을(를) 포워딩하지 않습니다. 방화벽의 forward 체인을 확인하세요',
  moreListeners: '{{reason}}(리스너 {{name}} 외 {{more}}개가 영향을 받습니다)',
  forwardingUnchecked: '게이트웨이 {{address}}의 이 노드 패킷 포워딩 여부',
  mtuUnchecked: '이 노드와 게이트웨이 {{address}} 사이의 최대 크기 패킷 통과 여부',
  portsUnchecked: '이 노드 방화벽의 {{ports}} 허용 여부',
  reachUnchecked: '클라이언트가 이 노드에 도달하는지 여부',
  releaseUnchecked: '이 릴리스는 경로, 방화벽, MTU를 검사하지 않습니다',
  loss: '{{address}} 방향 패킷 손실이 약 {{percent}}%입니다',
  cutOff: 'VIP 네트워크에서 다른 노드와 단절되었습니다',
  pool: '이 노드에서는 풀 {{name}}에 연결할 수 없지만 다른 노드에서는 연결됩니다',
  pools: '이 노드에서는 풀 {{name}} 외 {{more}}개에 연결할 수 없지만 다른 노드에서는 연결됩니다',
  unspecified: '기능이 저하되었으며, 이 릴리스는 측정값을 보고하지 않습니다',
  noHeartbeats: '{{device}}에서 {{names}}의 하트비트가 수신되지 않습니다',
  noConnection: '어느 네트워크에서도 {{names}}에 연결되지 않습니다',
  restarted: '워커가 멈춰 데이터 플레인을 다시 시작했습니다',
  movedListeners: '리스너 {{name}}',
  movedPools: '풀 {{name}}',
  moveSilent:
    'VIP가 {{from}}에서 이 노드로 이동한 뒤 {{name}}에 클라이언트가 접속하지 못했습니다. 이 노드의 경로와 방화벽을 확인하세요',
  moveFailing:
    'VIP가 {{from}}에서 이 노드로 이동한 뒤 {{name}}의 요청이 실패했습니다. 이 노드에서 멤버에 접근할 수 있는지 확인하세요',
  moveStalled:
    'VIP가 {{from}}에서 이 노드로 이동한 뒤 {{name}}의 응답이 전달되지 않았습니다. 이 노드와 클라이언트 사이 경로의 MTU를 확인하세요',
  silentWorkers: '프록시 워커가 응답하지 않습니다',
  failingPool: '풀 {{name}}의 모든 멤버가 최근 헬스 체크에 실패했습니다',
  unmeasured: '확인되지 않음: 측정값을 보고하지 않습니다',
  undecided: '확인되지 않음: {{device}}에서 노드 간 통신이 끊겼으며 단절된 쪽을 판별할 게이트웨이가 없습니다',
  noMajority: '연결되는 투표 노드가 부족해 {{holder}} 없이는 선출될 수 없습니다',
  needsAnchor: '앵커 노드 {{holder}} 없이는 선출될 수 없습니다',
  noStorage: '스토리지가 동작하지 않는 동안에는 선출될 수 없습니다',
  servesWorse: '{{name}}의 서비스 상태가 {{holder}}보다 나쁠 수 있습니다: {{reason}}',
  noSuccessor: '{{holder}}의 VIP를 넘겨받을 준비가 된 노드가 없습니다',
  noReturnRoute: '다른 노드에는 있는 IPv{{version}} 기본 경로가 이 노드에는 없습니다',
  drained: '드레인된 상태입니다',
  noSession: 'IPv{{version}} 경로를 받는 라우터가 없습니다. BGP 세션을 확인하십시오',
  notApplied: '이 VIP의 구성을 아직 적용하지 않았습니다',
  notAnnounced: 'VIP {{name}}을(를) 광고하지 않습니다: {{reason}}',
  notAnnouncedMore: 'VIP {{name}} 외 {{more}}개를 광고하지 않습니다: {{reason}}',
  lastAnnouncer: '{{holder}}은(는) VIP {{name}}을(를) 광고하는 마지막 노드입니다',
  pairOneNetwork: '하트비트 네트워크가 2개 미만입니다. 두 번째 네트워크로 노드를 연결하거나 위트니스를 추가하십시오',
  pairSilentGateway:
    '게이트웨이가 응답하지 않습니다. 게이트웨이를 복구하거나 failover.gateway에 응답하는 주소를 지정하십시오',
  pairUnchecked: '단독 서비스 가능 여부(이 릴리스는 보고하지 않음)',
}
