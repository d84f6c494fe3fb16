/** Korean messages of the register of deadlines and outside services. */
import type { expiryMessages } from '../../../../messages/en/expiry.ts'
import type { Translation } from '../../../../messages/message.ts'

export const expiry: Translation<typeof expiryMessages> = {
  secretPath: 'outboundProxy/password 형식의 경로',
  date: '2027-06-30 형식의 날짜',
  revocationList: '폐기 목록',
  noted: '기록된 만료일',
  renewalLate: '자동 갱신이 지연되고 있습니다.',
  onNodes: '{{nodes}}에서: {{cause}}',
  breaksCertificate: '이 인증서를 제시하는 TLS 연결이 실패합니다.',
  breaksAuthority: '이 CA가 발급한 인증서가 거부됩니다.',
  breaksRevocationList: '이 CA가 발급한 모든 인증서가 거부됩니다.',
  breaksCluster: '콘솔이나 API의 인증서를 검증하는 클라이언트가 연결을 거부합니다.',
  breaksToken: '이 토큰을 사용하는 API 요청이 401을 받습니다.',
  breaksStaple: 'OCSP 스테이플링을 요구하는 클라이언트가 실패합니다.',
  breaksSecret: '이 값을 확인하는 서비스가 Haechi를 거부합니다.',
  breaksSignIn: '사용자가 로그인하거나 인가받을 수 없습니다.',
  breaksRenewal: '인증서가 갱신되지 않습니다.',
  breaksUpdates: '마지막으로 받은 데이터를 계속 사용합니다.',
  breaksBackup: '백업이 저장되지 않습니다.',
  breaksDelivery: '경보, 로그 또는 트레이스가 전달되지 않습니다.',
  breaksOutbound: '외부 서비스로 보내는 요청이 실패합니다.',
}
