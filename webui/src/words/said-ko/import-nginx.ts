/** nginx.conf를 가져올 때의 참고 사항: node/import/nginx. */
import type { Templates } from './translator.ts'

export const nginxImportNotes: Templates = {
  '<why>: THE RULE IS MISSING, so the traffic that it covers is refused':
    '<why>: 규칙이 누락되어 해당 트래픽을 거부합니다.',
  'THE RULE IS MISSING, so the traffic that it covers is refused': '규칙이 누락되어 해당 트래픽을 거부합니다.',
  'the included file may contain access rules': '포함된 파일에 접근 규칙이 있을 수 있습니다.',
  '{name} is not translated and may control access': '{name}은(는) 변환되지 않으며 접근을 제어할 수 있습니다.',
  'the included file cannot be read: <why>': '포함된 파일을 읽을 수 없습니다: <why>',
  'there are too many includes, or they form a loop': 'include가 너무 많거나 순환합니다.',
  'the file cannot be read; the content that its package installs is assumed':
    '파일을 읽을 수 없어 패키지가 설치하는 기본 내용으로 간주합니다.',
  'only `haechi import` reads other files': '다른 파일은 `haechi import`에서만 읽습니다.',
  'a location needs its server: import the file that includes this one':
    'location에는 server가 필요합니다. 이 파일을 포함하는 파일을 가져오세요.',
  'there is no upstream {name}, so it is taken as a DNS name': '업스트림 {name}이(가) 없어 DNS 이름으로 간주합니다.',
  'responses are not cached or compressed': '응답을 캐시하거나 압축하지 않습니다.',
  'the resolvers of the node are used; set `dns.resolvers` for others':
    '노드의 리졸버를 사용합니다. 다른 리졸버는 `dns.resolvers`에 설정하세요.',
  'the enclosing block is not translated': '이 줄을 포함한 블록이 변환되지 않습니다.',
  'the value is not valid; the default is used': '값이 올바르지 않아 기본값을 사용합니다.',
  'the value is out of range; the nearest allowed value is used':
    '값이 범위를 벗어나 허용되는 가장 가까운 값을 사용합니다.',
  'nginx takes the client address from another source than Haechi does':
    'nginx와 Haechi가 클라이언트 주소를 서로 다른 곳에서 가져옵니다.',
  'the client address is not taken from a header; `forwardedHeaders: append` passes X-Forwarded-For on':
    '클라이언트 주소를 헤더에서 가져오지 않습니다. `forwardedHeaders: append`는 X-Forwarded-For를 그대로 전달합니다.',
  'this rule and the rules around it cannot be combined into routes':
    '이 규칙과 주변 규칙을 라우트로 합칠 수 없습니다.',
  'the configuration is too large to translate': '설정이 너무 커서 변환할 수 없습니다.',
  'files are not served, so no file is taken to exist': '파일을 제공하지 않으므로 파일이 없는 것으로 간주합니다.',
  'the value has a variable that Haechi does not have': '값에 Haechi에 없는 변수가 있습니다.',
  'a route sets at most 32 headers': '라우트 하나에 헤더를 최대 32개 설정할 수 있습니다.',
  'members get the Host header as the client sent it, with its port':
    '멤버는 클라이언트가 보낸 Host 헤더를 포트와 함께 그대로 받습니다.',
  'only fixed texts can be rewritten in redirects and cookies':
    '리디렉션과 쿠키에서는 고정된 문자열만 바꿀 수 있습니다.',
  'the target has a variable that Haechi does not have; the route responds with 502':
    '대상에 Haechi에 없는 변수가 있어 라우트가 502로 응답합니다.',
  'the query is passed on to the member': '쿼리가 멤버에 전달됩니다.',
  'the response has no body, because a body must be fixed text of at most 16 KiB':
    '본문은 16 KiB 이하의 고정된 텍스트여야 하므로 본문 없이 응답합니다.',
  'the rewritten path may lead to a location with access rules':
    '바뀐 경로가 접근 규칙이 있는 location으로 이어질 수 있습니다.',
  'a path can be rewritten once, inside a location, from its own parts':
    '경로는 location 안에서 원래 경로의 일부를 사용해 한 번만 바꿀 수 있습니다.',
  'paths with an encoded slash are refused, because they could get past this location':
    '인코딩된 슬래시가 있는 경로는 이 location을 우회할 수 있어 거부합니다.',
  'no request matches this location': '이 location과 일치하는 요청이 없습니다.',
  'the access log is set for the whole listener': '액세스 로그는 리스너 전체에 설정됩니다.',
  'there are no internal redirects': '내부 리디렉션은 지원하지 않습니다.',
  'client certificates can only be verified against an authority':
    '클라이언트 인증서는 인증 기관이 있어야 검증할 수 있습니다.',
  'the length of the certificate chain is not limited': '인증서 체인의 길이를 제한하지 않습니다.',
  'a listener has one authority for client certificates':
    '리스너에는 클라이언트 인증서용 인증 기관을 하나만 둘 수 있습니다.',
  'no certificate was found for this listener; store yours under the name {name}':
    '이 리스너의 인증서를 찾지 못했습니다. 인증서를 {name} 이름으로 저장하세요.',
  'client certificates are set for a whole listener, so this server needs its own address or port':
    '클라이언트 인증서는 리스너 전체에 설정되므로 이 서버에는 별도의 주소나 포트가 필요합니다.',
  'the page is not available as a file or fixed text of the server; see `errorPages` of the listener':
    '페이지를 서버의 파일이나 고정된 텍스트로 가져올 수 없습니다. 리스너의 `errorPages`를 참고하세요.',
  'the page is used for the errors of Haechi itself, and the status stays':
    '이 페이지는 Haechi 자체 오류에 사용되며 상태 코드는 유지됩니다.',
  'another listener has this port on one address; name each address in place of the wildcard':
    '다른 리스너가 특정 주소에서 이 포트를 사용합니다. 와일드카드 대신 각 주소를 지정하세요.',
  'it shares the wildcard listener of its port and takes the clients on loopback addresses':
    '같은 포트의 와일드카드 리스너를 공유하며 루프백 주소의 클라이언트를 처리합니다.',
  'a member needs an IP address or a DNS name, and a TCP or UDP port':
    '멤버에는 IP 주소나 DNS 이름과 TCP 또는 UDP 포트가 필요합니다.',
  'the weights are scaled to at most 256 and rounded': '가중치를 최대 256에 맞게 비례 조정하고 반올림했습니다.',
}
