/** Korean texts of SPIFFE. */
import type { en } from './en.ts'

export const ko: typeof en = {
  memberIds: '멤버의 SPIFFE ID',
  memberIdsHint: '이름 대신 검증합니다. ID, /*로 끝나는 경로 또는 신뢰 도메인을 입력하세요.',
  filters: {
    spiffe: {
      title: 'SPIFFE 클라이언트',
      note: 'SPIFFE ID로 클라이언트를 허용합니다. 리스너나 라우트가 클라이언트 인증서를 검증해야 합니다.',
    },
  },
  fields: {
    spiffe: {
      allow: [
        '허용할 SPIFFE ID',
        'ID, 경로(spiffe://example.org/ns/shop/*) 또는 신뢰 도메인(spiffe://example.org)입니다.',
      ],
      header: ['ID를 전달할 헤더', 'HTTPS에서만 멤버로 전달합니다. 예: X-Spiffe-Id'],
    },
  },
}
