/** 동적 쿼럼의 한국어 문구. */
import type { Widen } from './en.ts'
import type { quorumEn } from './quorum-en.ts'

export const quorumKo: Widen<typeof quorumEn> = {
  anchored: '{{anchor}} 노드가 앵커 노드입니다. 투표 노드가 하나 더 멈춰도 서비스를 계속합니다.',
  anchoredText:
    '{{anchor}} 노드에 장애가 나면 자동으로 페일오버되지 않습니다. 이 노드를 복구하거나 관리자가 강제 해제해야 합니다. 멈춘 투표 노드가 돌아오면 곧바로 일반 쿼럼으로 복귀합니다.',
  alone: '앵커 노드 {{anchor}}에서 과반 없이 서비스 중입니다. 구성은 변경할 수 없습니다.',
  aloneText:
    '다른 투표 노드를 복구하십시오. {{anchor}} 노드를 재시작하면 과반이 돌아올 때까지 서비스가 중단됩니다. 이 노드를 잃으면 관리자가 강제 해제해야 합니다.',
  blocked: '앵커 노드 {{anchor}}에 연결할 수 없으며, 이 노드 없이는 리더를 선출하지 않습니다.',
  blockedText:
    '아직 서비스 중일 수 있습니다. {{anchor}} 노드를 시작하거나 연결을 복구하십시오. 불가능하면 전원을 끈 뒤 강제 해제하십시오.',
  override: '강제 해제…',
  overrideTitle: '{{anchor}} 노드 없이 리더를 선출하시겠습니까?',
  overrideRisk:
    '{{anchor}} 노드의 전원이 꺼져 있을 때만 진행하십시오. 네트워크만 끊긴 상태라면 아직 서비스 중이므로 두 노드가 동시에 VIP를 보유하게 됩니다.',
  overrideText:
    '과반의 투표 노드가 실행 중이어야 합니다. 확정된 변경은 유실되지 않으며, {{anchor}} 노드는 나중에 기존 데이터로 다시 합류할 수 있습니다. 강제 해제는 감사 로그에 기록됩니다.',
  overrideAction: '전원 꺼짐 확인, 강제 해제',
  track: '추적 주소',
  trackHint: '다른 노드에서는 연결되는 주소에 연결할 수 없으면 VIP를 넘겨줍니다. 게이트웨이는 항상 추적합니다.',
  setting: '동적 쿼럼',
  settingHint:
    '투표 노드가 멈춘 동안 장애가 하나 더 나도 리더가 서비스를 계속합니다. 이때 리더에 장애가 나면 강제 해제가 필요합니다.',
}
