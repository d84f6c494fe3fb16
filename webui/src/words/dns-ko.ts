/** DNS 이름으로 지정한 멤버의 한국어 문구. */
export const dnsKo = {
  title: 'DNS 조회',
  resolvers: '리졸버', resolversHint: '주소 또는 주소:포트. 순서대로 시도합니다. 비워 두면 /etc/resolv.conf를 사용합니다.',
  search: '검색 도메인', searchHint: '점으로 끝나지 않는 이름에 적용합니다.',
  family: '주소 체계', familyHint: '멤버로 사용할 레코드입니다.',
  'prefer-ipv4': 'IPv4 우선', 'prefer-ipv6': 'IPv6 우선', ipv4: 'IPv4만', ipv6: 'IPv6만', both: '둘 다',
  minTtl: '최소 TTL', minTtlHint: '조회에 실패했을 때의 재시도 간격이기도 합니다.',
  maxTtl: '최대 TTL', maxTtlHint: '조회 사이의 최대 간격입니다.',
  queryTimeout: '질의 제한 시간', queryTimeoutHint: '리졸버마다 두 번 시도합니다.',
  pending: '조회 중', failing: '조회 실패: {{detail}}', notInDns: 'DNS에 없음',
  discovered: '검색된 멤버', discoveredNote: 'DNS 이름으로 찾은 서버',
} as const
