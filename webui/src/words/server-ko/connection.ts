/** Korean messages about failed connections to outside services. */
import type { connectionMessages } from '../../../../messages/en/connection.ts'
import type { Translation } from '../../../../messages/message.ts'

export const connection: Translation<typeof connectionMessages> = {
  untrusted:
    '서버 인증서를 신뢰할 수 없습니다({{cause}}). 인증서 페이지에서 루트 CA와 중간 CA를 업로드하고 `authority`로 선택하십시오.',
  wrongName: '서버 인증서의 이름이 다릅니다({{cause}}). 인증서에 있는 이름으로 연결하십시오.',
  outdated: '서버 인증서의 유효 기간이 아닙니다({{cause}}). 인증서를 갱신하거나 이 노드의 시계를 맞추십시오.',
  notTls:
    '서버가 TLS로 응답하지 않았습니다({{cause}}). 서버의 TLS 포트를 사용하거나 이 포트에 맞는 스킴 또는 전송 방식을 선택하십시오.',
  oldTls: '서버의 TLS가 너무 오래되었습니다({{cause}}). 서버에서 TLS 1.2 이상과 충분한 길이의 키를 사용하십시오.',
  clientCertificate:
    '서버가 신뢰할 수 있는 클라이언트 인증서를 요구합니다({{cause}}). 인증서를 설정하거나 인증서가 필요 없는 포트를 사용하십시오.',
  handshakeRefused:
    '서버가 TLS 핸드셰이크를 중단했습니다({{cause}}). 이 포트가 최신 암호의 TLS를 사용하는지, 클라이언트 인증서가 필요한지 확인하십시오.',
  mayNeedTls: '서버가 올바른 응답을 보내지 않았습니다({{cause}}). TLS 포트라면 TLS로 연결하십시오.',
  syslogNeedsTls: '수집 서버의 이 포트에는 TLS가 필요합니다. `transport: tls`를 설정하십시오.',
  syslogClosed:
    '수집 서버가 첫 데이터를 받은 뒤 연결을 닫았습니다. TLS 포트라면 `transport: tls`를 설정하고, 아니라면 `framing`과 수집 서버가 허용하는 송신자를 확인하십시오.',
  syslogClosedTls:
    '수집 서버가 첫 데이터를 받은 뒤 연결을 닫았습니다. `framing`과 클라이언트 인증서 필요 여부를 확인하십시오.',
  refused: '연결이 거부되었습니다({{cause}}). 포트와 서비스 실행 여부를 확인하십시오.',
  unresolved: '주소를 찾지 못했습니다({{cause}}). 호스트 이름과 이 노드의 DNS 서버를 확인하십시오.',
  unreachable: '서버에 도달할 수 없습니다({{cause}}). 주소, 이 노드의 라우팅, 방화벽을 확인하십시오.',
}
