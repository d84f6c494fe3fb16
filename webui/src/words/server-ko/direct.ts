/** direct 메시지. */
import type { directMessages } from '../../../../messages/en/direct.ts'
import type { Translation } from '../../../../messages/message.ts'

export const direct: Translation<typeof directMessages> = {
  optionsWithoutMode: '`forward: direct`에서만 적용됩니다. `forward: direct`를 설정하거나 이 필드를 제거하세요.',
  listenerField: '`forward: direct`에서는 사용할 수 없으므로 제거하세요: {{why}}',
  poolField: '풀 {{pool}}의 `{{field}}`은(는) `forward: direct`에서 사용할 수 없습니다: {{why}}',
  noClientLimits: '프로그램은 리스너별 또는 클라이언트별 연결 수를 세지 않습니다.',
  noListenerDrain: '리스너를 제거하면 전달이 끝납니다.',
  noCountryRules: '접근 목록으로만 클라이언트를 제한할 수 있습니다.',
  needsVip: '멤버가 VIP 주소로 응답하므로 `forward: direct`에는 `vip`가 필요합니다.',
  loopbackVip: 'VIP {{name}}은(는) 루프백 주소입니다. `forward: direct`에는 이더넷 인터페이스의 VIP가 필요합니다.',
  mixedAttach: '리스너 {{name}}의 `attach: {{other}}`와 충돌합니다. 모든 `direct` 리스너는 프로그램 하나를 공유합니다.',
  sharedWithNat:
    '리스너 {{name}}이(가) VIP {{vip}}에서 같은 프로토콜로 `forward: nat`를 사용합니다. 그 멤버는 VIP의 임의 포트로 응답하므로 `forward: direct`가 응답을 가로챌 수 있습니다. 다른 VIP를 사용하거나 리스너 {{name}}에 `transparent: true`를 설정하세요.',
  memberPort:
    '풀 {{pool}}의 멤버 {{member}}은(는) 포트가 {{port}}이지만 `forward: direct`는 포트를 바꿀 수 없습니다. 리스너의 포트를 사용하거나, `memberPort: same`을 설정하여 포트 {{port}}을(를) 헬스 체크에만 사용하세요.',
  family:
    '풀 {{pool}}의 멤버 {{member}}은(는) IPv{{family}} 주소가 아닙니다. `forward: direct`에는 VIP와 같은 주소 체계가 필요합니다.',
  noInterface: '{{address}}을(를) 포함하는 서브넷의 네트워크 인터페이스가 없습니다. VIP에 `interface`를 설정하세요.',
  noRoute: '{{address}}(으)로 가는 경로가 없습니다.',
  localMember: '{{address}}은(는) 이 노드의 주소입니다. `forward: direct`의 멤버는 다른 호스트에 있어야 합니다.',
  behindRouter:
    '{{address}}은(는) 라우터 {{gateway}} 뒤에 있습니다. 멤버를 VIP의 네트워크로 옮기거나 `direct.encapsulation: ipip`를 설정하세요.',
  notEthernet: '{{address}}(으)로 가는 경로가 이더넷 인터페이스를 사용하지 않습니다.',
  noEthernetInterface: '이더넷 인터페이스 {{device}}이(가) 없습니다.',
  cannotAttach: 'eBPF 프로그램을 {{device}}에 연결할 수 없습니다: {{cause}}',
  noLibrary: '`forward: direct`에는 libbpf가 필요합니다. libbpf1 패키지를 설치하세요({{detail}}).',
  noObject:
    '`forward: direct`의 eBPF 프로그램이 없습니다. Haechi 패키지 또는 clang과 libbpf-dev를 설치하고 다시 시작하세요({{detail}}).',
  noCapabilities: '`forward: direct`에는 CAP_BPF, CAP_NET_ADMIN 권한이 필요합니다({{detail}}).',
  noKernelSupport: '커널이 `forward: direct`의 eBPF 프로그램을 거부했습니다. Linux 6.1 이상이 필요합니다: {{detail}}',
  noLeaseMap: '노드가 시작할 때 eBPF 리스 맵을 만들지 못했습니다. CAP_BPF 권한을 부여하고 다시 시작하세요.',
  noNeighbour: '{{address}}이(가) ARP 또는 이웃 탐색에 응답하지 않습니다.',
  memberProblem: '리스너 {{listener}}이(가) 멤버 {{member}}에 전달할 수 없습니다: {{reason}}',
  moreMemberProblems: '리스너 {{listener}}이(가) 그 밖의 멤버 {{count}}개에도 전달할 수 없습니다.',
  failed: '전달 테이블을 갱신할 수 없습니다: {{cause}}',
}
