/** 동적 쿼럼의 한국어 문구. */
import type { Widen } from './en.ts'
import type { quorumEn } from './quorum-en.ts'

export const quorumKo: Widen<typeof quorumEn> = {
  forked: '클러스터의 이력이 갈라졌습니다. 유지할 이력을 선택하십시오.',
  forkedText:
    '장비마다 서로 다른 변경이 커밋되었습니다. 일부 장비가 스냅샷으로 되돌려진 것으로 보입니다. 선택하기 전까지는 이중화되지 않습니다.',
  history: '{{nodes}}의 이력',
  historyServing: '{{nodes}}의 이력(현재 서비스 중)',
  historyUnknown: '이력을 알 수 없는 장비: {{nodes}}',
  revisionsUnknown: '리비전을 알 수 없습니다.',
  revisionBy: '리비전 {{revision}}, 작성자 {{author}}',
  keep: '이 이력 유지',
  keepTitle: '{{node}}의 이력을 유지하시겠습니까?',
  keepRisk: '사용자, 토큰, 인증서를 포함하여 {{nodes}}에만 있는 변경은 모두 사라집니다.',
  keepText: '해당 장비는 재시작한 뒤 다시 참여합니다. 기존 로그는 데이터 디렉터리에 log.forked-TIME으로 보관됩니다.',
  keepOutage: 'VIP가 이동하며 몇 초 동안 중단됩니다.',
  anchored: '{{anchor}} 노드가 앵커 노드입니다. 투표 노드가 하나 더 멈춰도 서비스를 계속합니다.',
  anchoredText:
    '{{anchor}} 노드에 장애가 나면 자동으로 페일오버되지 않습니다. 이 노드를 복구하거나 관리자가 강제 해제해야 합니다. 멈춘 투표 노드가 돌아오면 곧바로 일반 쿼럼으로 복귀합니다.',
  passive: '이 클러스터는 패시브 상태입니다.',
  passiveText: '복원한 구성을 저장만 합니다. VIP를 가져오거나 트래픽을 처리하지 않으며 알람과 백업도 보내지 않습니다.',
  activate: '활성화',
  activateTitle: '이 클러스터를 활성화하시겠습니까?',
  activateText: '원본 클러스터의 VIP, 알람, 백업, 인증서 갱신을 넘겨받습니다. 먼저 원본을 종료하십시오.',
  activateAnyway: '강제로 활성화',
  alone: '앵커 노드 {{anchor}}에서 과반 없이 서비스 중입니다. 구성은 변경할 수 없습니다.',
  aloneText:
    '다른 투표 노드를 복구하십시오. {{anchor}} 노드를 재시작하면 과반이 돌아올 때까지 서비스가 중단됩니다. 이 노드를 잃으면 관리자가 강제 해제해야 합니다.',
  onlyNode: '유일한 노드 {{node}}에서 위트니스 없이 서비스 중입니다. 구성은 변경할 수 없습니다.',
  onlyNodeText: '위트니스를 복구하십시오. 복구할 수 없으면 haechi recover를 실행하십시오.',
  blocked: '앵커 노드 {{anchor}}에 연결할 수 없으며, 이 노드 없이는 리더를 선출하지 않습니다.',
  blockedText:
    '아직 서비스 중일 수 있습니다. {{anchor}} 노드를 시작하거나 연결을 복구하십시오. 불가능하면 전원을 끈 뒤 강제 해제하십시오.',
  waiting: '{{node}} 노드에 쿼럼이 없어 액티브-패시브 VIP를 보유하지 않습니다.',
  waitingText:
    '다른 투표 노드를 시작하십시오. 전원이 꺼져 있고 아직 시작할 수 없다면 이 노드가 단독으로 서비스할 수 있습니다.',
  recoverText:
    '실행 중인 투표 노드가 리더를 선출하지 못했습니다. 이 상태가 계속되면 아무 노드에서나 haechi recover를 실행하십시오.',
  serving: '{{node}} 노드가 관리자의 지시로 단독 서비스 중입니다(리비전 {{revision}}, 읽기 전용).',
  lastEnded: '마지막 단독 서비스가 종료된 이유: {{reason}}',
  serve: '단독 서비스',
  serveTitle: '{{node}} 노드에서 쿼럼 없이 서비스하시겠습니까?',
  serveRisk: '이 노드가 감지할 수 없는 곳에서 다른 노드가 서비스 중이면 두 노드가 VIP를 보유하게 됩니다.',
  serveText:
    '연결할 수 없는 모든 노드의 전원이 꺼져 있을 때만 진행하십시오. VIP가 사용 중인지 확인한 뒤 리비전 {{revision}}을(를) 읽기 전용으로 서비스하며, 이 리비전은 최신이 아닐 수 있습니다. 이 작업은 감사 로그에 기록됩니다.',
  serveEnds: '쿼럼이 복구되거나, 다른 장비가 VIP에 응답하거나, 이 노드가 재시작하면 단독 서비스가 종료됩니다.',
  end: '단독 서비스 종료',
  endTitle: '단독 서비스를 종료하시겠습니까?',
  endText: '{{node}} 노드가 VIP를 해제합니다. 쿼럼이 복구될 때까지 서비스가 중단됩니다.',
  override: '강제 해제…',
  overrideTitle: '{{anchor}} 노드 없이 리더를 선출하시겠습니까?',
  overrideRisk:
    '{{anchor}} 노드의 전원이 꺼져 있을 때만 진행하십시오. 네트워크만 끊긴 상태라면 아직 서비스 중이므로 두 노드가 동시에 VIP를 보유하게 됩니다.',
  overrideText:
    '과반의 투표 노드가 실행 중이어야 합니다. 확정된 변경은 유실되지 않으며, {{anchor}} 노드는 나중에 기존 데이터로 다시 합류할 수 있습니다. 강제 해제는 감사 로그에 기록됩니다.',
  overrideAction: '전원 꺼짐 확인, 강제 해제',
  track: '추적 주소',
  trackHint: '다른 노드에서는 연결되는 주소에 연결할 수 없으면 VIP를 넘겨줍니다. 게이트웨이는 항상 추적합니다.',
  forwardingProbes: '게이트웨이 포워딩 프로브',
  forwardingProbesHint:
    '각 노드가 게이트웨이를 거쳐 자신에게 패킷을 보냅니다. 방화벽이 LAND 공격으로 기록하면 끄세요. 끄면 포워딩 여부를 확인하지 않습니다.',
  setting: '동적 쿼럼',
  settingHint:
    '투표 노드가 멈춘 동안 장애가 하나 더 나도 리더가 서비스를 계속합니다. 이때 리더에 장애가 나면 강제 해제가 필요합니다.',
}
