/** Korean texts of the Expiry page. */
import type { en } from './en.ts'

export const ko: typeof en = {
  title: '만료',
  note: '만료되는 항목과 Haechi가 사용하는 외부 서비스를 날짜순으로 보여 줍니다.',
  name: '이름',
  state: '상태',
  expires: '만료일',
  left: '{{span}} 후',
  renewedBy: '갱신 주체',
  impact: '영향',
  contact: '마지막 통신',
  succeeded: '성공: {{time}}',
  failed: '실패: {{time}}, {{node}}',
  more: '{{total}}개 중 처음 {{shown}}개만 표시합니다. 전체 목록은 haechi expiry로 확인하십시오.',
  states: {
    ok: '정상',
    expiring: '곧 만료',
    expired: '만료됨',
    failing: '장애',
    unused: '필요 없음',
    'not-checked': '확인 안 됨',
  },
  renewers: { haechi: 'Haechi', operator: '운영자' },
  dates: '비밀 값 만료일',
  datesNote: '비밀번호나 클라이언트 시크릿의 만료일을 기록하면 2주 전에 경고합니다.',
  path: '비밀 값',
  pathHint: '적용된 구성에서의 경로입니다.',
  date: '만료일',
  dateHint: '비밀 값을 교체하면 날짜도 수정하십시오.',
  add: '만료일 추가',
  remove: '{{path}}의 만료일 삭제',
}
