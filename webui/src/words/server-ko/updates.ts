/** 업데이트와 백업의 진행 상황과 문제. */
import type { updatesMessages } from '../../../../messages/en/updates.ts'
import type { Translation } from '../../../../messages/message.ts'

export const updates: Translation<typeof updatesMessages> = {
  // The update job. Its English texts are stored in the replicated state, so every release must write the same.
  cancelled: '{{name}}이(가) 취소함',
  stoppedByFailure: '{{name}}에 릴리스를 설치하지 못했습니다: {{reason}}',
  stoppedByRollback: '{{name}}이(가) 이전 릴리스로 돌아갔습니다: {{reason}}',
  releasePending: '{{names}}이(가) 아직 릴리스를 받지 못했습니다.',
  noReport: '{{name}}의 상태를 알 수 없습니다.',
  degraded: '{{name}}의 기능이 저하되었습니다: {{reason}}',
  revisionPending: '{{name}}에 최신 구성이 아직 적용되지 않았습니다.',
  majorityLost:
    '{{name}}이(가) 재시작하는 동안 멤버 {{total}}대 중 {{count}}대만 남아 과반이 되지 않으므로 VIP가 응답하지 않습니다.',
  status: '상태 코드 {{status}}',
  otherIsUpdating: '{{name}} 차례입니다.',
  otherIsNext: '다음은 {{name}}입니다.',
  noQuorum: '클러스터에 쿼럼이 없습니다.',
  unreachable: '{{name}}에 연결할 수 없습니다.',
  healthCheckPending: '헬스 체크가 아직 끝나지 않았습니다.',
  alreadyInstalled: '이미 이 릴리스입니다.',
  nothingInstalled: '{{reason}}, 설치하지 않음',
  oldReleaseStays: '{{reason}}, 이전 릴리스 유지',
  noTakeOver: '넘겨받을 노드가 없습니다: {{reason}}',
  noReadyNode: '넘겨받을 수 있는 정상 노드가 없습니다.',
  updateUnknown: '장비에 이 업데이트의 기록이 없습니다. 초기화했는지 확인하십시오.',
  noNodeResponds: '응답하는 노드가 없습니다.',
  agentTimeout: '장비의 에이전트가 {{seconds}}초 안에 응답하지 않음',
  noAgent: '이 장비는 Haechi 어플라이언스가 아님',
  agentUnreachable: '장비의 에이전트가 응답하지 않음({{cause}})',
  agentStatus: '장비의 에이전트 응답 상태 {{status}}',
  agentResponseTooLong: '에이전트의 응답이 너무 김',
  peerHasOtherRelease: '{{name}}에 다른 릴리스가 있습니다.',
  peerSentOtherRelease: '{{name}}이(가) 보낸 릴리스가 다릅니다.',
  downloadBroke: '{{name}}과(와)의 연결이 끊어졌습니다: {{cause}}',
  noSource: '릴리스를 받을 다른 장비가 없습니다.',
  downloadFailed: '릴리스를 보내 주는 장비가 없습니다: {{causes}}',
  wrongPeer: '{{address}}의 장비는 {{name}}이(가) 아닙니다.',
  peerTimeout: '{{name}}이(가) 응답하지 않습니다.',
  responseTooLong: '응답이 너무 깁니다.',
  checkingSlot: '다른 슬롯을 검증하는 중입니다.',
  noPreviousRelease: '다른 슬롯에 사용할 수 있는 이전 릴리스가 있는 장비가 없습니다.',
  previousReleaseMissing:
    '{{names}}의 다른 슬롯에 사용할 수 있는 {{version}}이(가) 없습니다. 해당 번들을 다운그레이드로 설치하거나 이 장비를 제외하십시오.',
  downgradeRunning: '{{version}}(으)로 롤백 또는 다운그레이드하는 중입니다.',

  // Backups.
  notABackup: 'Haechi 백업 파일이 아닙니다.',
  backupTooNew:
    'Haechi {{version}}에서 만든 백업으로 이 버전에서는 읽을 수 없습니다. 클러스터를 먼저 업그레이드하십시오.',
  backupDamaged: '파일이 손상되었거나 완전하지 않습니다. 다시 복사하거나 다른 백업을 사용하십시오.',
  wrongPassphrase: '백업 암호가 올바르지 않습니다.',
}
