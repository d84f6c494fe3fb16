/** Korean texts of client restrictions. */
import type { en } from './en.ts'

export const ko: typeof en = {
  filters: { access: { title: '클라이언트 제한', note: '클라이언트 주소와 인증서로 요청을 허용합니다.' } },
  fields: {
    access: {
      allowSources: [
        '허용 네트워크',
        '그 밖의 클라이언트는 403을 받습니다. 허용 접근 목록과 함께 비우면 모두 허용합니다.',
      ],
      denySources: ['거부 네트워크', '허용 목록에 있어도 403을 받습니다.'],
      allowLists: ['허용 접근 목록', '허용 네트워크에 더해집니다.'],
      denyLists: ['거부 접근 목록', '거부 네트워크에 더해집니다.'],
      authExempt: ['인증 예외', '주소 또는 네트워크입니다.'],
      limitExempt: ['제한 예외', '리스너의 속도 제한은 계속 적용됩니다.'],
      maxRequestsPerSource: ['클라이언트당 동시 요청 수', '초과한 요청은 429를 받습니다.'],
      limitGroup: ['제한 그룹', '그룹과 한도가 같은 라우트는 요청을 합산합니다.'],
      clientAuthority: ['클라이언트 인증서의 CA', '정확한 호스트가 있는 사이트나 라우트에만 쓸 수 있습니다.'],
      certificateOptional: ['인증서 없이도 허용', '유효하지 않은 인증서는 계속 거부합니다.'],
      maxIntermediates: ['최대 중간 CA 수', '인증서 체인이 이보다 긴 클라이언트는 403을 받습니다.'],
      subjectRegex: ['주체 패턴', '정규식입니다. 예: ^CN=alice,'],
    },
  },
}
