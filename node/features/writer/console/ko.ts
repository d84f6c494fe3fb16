/** 단일 활성 풀의 한국어 텍스트. */
import type { en } from './en.ts'

export const ko: typeof en = {
  title: '활성 멤버',
  note: '모든 노드가 이 멤버로만 트래픽을 보냅니다. 자동 페일백은 없습니다.',
  state: {
    active: '{{member}}: {{time}}부터 활성',
    switching: '전환 중: 연결이 닫히기를 기다립니다',
    down: '정상인 멤버가 없습니다',
    'no-quorum': '쿼럼 없음: 이 노드는 풀의 트래픽을 거부합니다',
  },
  switchTo: '{{member}}(으)로 전환',
  replaced:
    '{{member}}은(는) 교체된 프라이머리이므로 트래픽을 받지 않습니다. 레플리카로 바꾸거나 이 멤버로 전환하세요.',
  replacedWarning:
    '이 서버에는 교체된 이후의 쓰기가 없을 수 있습니다. 전환하면 후임 서버가 교체된 프라이머리가 됩니다.',
  warning: '이 풀의 모든 연결이 재설정되고 진행 중인 트랜잭션은 실패합니다. Haechi는 복제본을 승격하지 않습니다.',
}
