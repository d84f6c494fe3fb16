/** Korean messages about TLS versions, cipher suites and failed handshakes. */
import type { tlsMessages } from '../../../../messages/en/tls.ts'
import type { Translation } from '../../../../messages/message.ts'

export const tls: Translation<typeof tlsMessages> = {
  unknownCipher:
    '"{{name}}"은(는) 지원하지 않습니다. ECDHE-RSA-AES256-SHA384처럼 TLS 1.2용 AES 또는 ChaCha20 스위트 하나의 OpenSSL 이름이 필요합니다.',
  noCiphers: '암호 스위트가 하나 이상 필요합니다. 프로파일의 스위트를 쓰려면 생략하십시오.',
  ciphersWithModern: 'TLS 1.3의 스위트는 고정되어 있어 `profile: modern`에서는 효과가 없습니다.',
  weakCiphers: 'CBC를 쓰거나 순방향 비밀성이 없는 암호 스위트를 허용합니다. 꼭 필요한 상대에게만 사용하십시오.',
  insecureProfile:
    'TLS 1.0과 1.1, 짧은 키, SHA-1이나 MD5로 서명한 인증서를 허용합니다. 꼭 필요한 상대에게만 사용하십시오.',
  withRemedy: '{{cause}}. {{remedy}}',
  allowCiphers:
    '멤버에 이전 암호(`tls.profile: legacy`, `tls.ciphers`)나 클라이언트 인증서(`tls.certificate`)가 필요할 수 있습니다.',
  allowVersion: 'TLS 1.2에는 `tls.profile: compatible`이, TLS 1.0과 1.1에는 `tls.profile: insecure`가 필요합니다.',
  allowInsecure: '멤버의 TLS를 업데이트하거나 `tls.profile: insecure`를 설정하십시오.',
  noClientAuth:
    '인증서 {{name}}에 clientAuth 용도가 없어 풀 {{pool}}의 멤버가 거부합니다. 사설 CA의 인증서를 사용하십시오',
  clientCertificateRejected:
    '멤버가 풀의 클라이언트 인증서(`tls.certificate`)를 거부했습니다. clientAuth 용도, 발급자, 만료일을 확인하십시오',
  checkPort: '멤버가 이 포트에서 TLS를 사용하는지 확인하십시오.',
  setAuthority: '`tls.authority`를 멤버 인증서의 CA로 설정하십시오.',
  setServerName: '`tls.serverName`을 멤버 인증서에 있는 이름으로 설정하십시오.',
  allowClientCiphers:
    '이전 클라이언트에는 `tls.profile: legacy`가 필요하며, `tls.ciphers`는 인증서의 키 유형과 맞아야 합니다.',
}
