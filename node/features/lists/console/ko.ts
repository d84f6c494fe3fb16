/** 목록 소스의 한국어 문구. */
import type { en } from './en.ts'

export const ko: typeof en = {
  title: 'URL에서 갱신하는 목록',
  note: '접근 목록과 폐기 목록을 최신 상태로 유지합니다. 관리자만 변경할 수 있습니다.',
  accessList: '접근 목록',
  accessListHint: '직접 입력한 주소에 내려받은 주소가 더해집니다.',
  authority: '인증 기관',
  authorityHint: '인증서 저장소에 있는 이름입니다.',
  urls: 'URL',
  urlsHint: '내려받기에 실패하면 마지막 정상 사본을 계속 사용합니다.',
  serverAuthority: '서버의 CA',
  serverAuthorityHint: 'https URL의 인증서를 검증합니다.',
  systemCas: '시스템 CA',
  select: 'JSON 목록의 일부',
  selectHint: '키 또는 서비스 이름입니다. 비우면 모든 주소를 사용합니다.',
  refreshInterval: '갱신 간격',
  refreshIntervalHint: '내려받는 간격입니다.',
  addAddresses: '주소 소스 추가',
  addRevocations: 'CRL 소스 추가',
  remove: '소스 제거',
}
