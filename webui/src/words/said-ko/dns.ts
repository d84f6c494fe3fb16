/** DNS 이름으로 지정한 멤버: 구성 검사와 조회 결과. */
import type { Templates } from './translator.ts'

export const dns: Templates = {
  'an IPv4 or IPv6 address, or a DNS name': 'IPv4 또는 IPv6 주소나 DNS 이름',
  'a domain such as "example.com"': '"example.com"과 같은 도메인',
  'the name of a discovered member, such as "app@192.0.2.7"': '"app@192.0.2.7"과 같은 검색된 멤버의 이름',
  'applies only to a member with a DNS name': 'DNS 이름으로 지정한 멤버에만 사용할 수 있습니다.',
  'expected at most {limit} DNS names, found {count}': 'DNS 이름은 최대 {limit}개까지 가능하지만 {count}개입니다.',
  'must not be longer than `maxTtl`': '`maxTtl`보다 길 수 없습니다.',
  'expected labels of 1 to 63 characters': '각 레이블은 1~63자여야 합니다.',
  'a member with a DNS name can have a name of at most {limit} characters':
    'DNS 이름으로 지정한 멤버의 이름은 최대 {limit}자입니다.',
  'must be left out or 0: SRV records give the ports': '생략하거나 0이어야 합니다. 포트는 SRV 레코드에서 가져옵니다.',
  'must begin with {prefix}': '{prefix}(으)로 시작해야 합니다.',
  '{name} has an override already': '{name}의 상태는 이미 지정되어 있습니다.',
  'member {member} of pool {pool} has a DNS name: `forward: nat` needs IP addresses':
    '풀 {pool}의 멤버 {member}은(는) DNS 이름으로 지정되어 있습니다. `forward: nat`에는 IP 주소가 필요합니다.',
  'DNS server {server} sent a truncated response': 'DNS 서버 {server}의 응답이 잘렸습니다.',
  'DNS server {server} returned {code}': 'DNS 서버 {server}의 응답: {code}',
  'DNS server {server} did not respond': 'DNS 서버 {server}이(가) 응답하지 않습니다.',
  'DNS server {server} is unreachable ({code})': 'DNS 서버 {server}에 연결할 수 없습니다({code}).',
  'SRV target {target} failed: <reason>': 'SRV 대상 {target} 조회 실패: <reason>',
  'the name has no records': '이 이름의 레코드가 없습니다.',
  '{address} is not a usable unicast address': '{address}은(는) 사용할 수 있는 유니캐스트 주소가 아닙니다.',
  'only the first {limit} addresses are used': '처음 {limit}개 주소만 사용합니다.',
  '{address} leads back to the listener and is not used': '{address}은(는) 리스너로 되돌아가므로 사용하지 않습니다.',
  'the limit on members is reached': '멤버 수 한도에 도달했습니다.',
}
