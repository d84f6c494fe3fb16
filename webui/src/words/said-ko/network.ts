/** 어플라이언스 네트워크 설정에 대한 메시지. */
export const network = {
  'The cluster knows this node by the address {address}. Keep it on a card, bond or VLAN':
    '클러스터는 이 노드를 주소 {address}(으)로 알고 있습니다. 이 주소를 카드, 본드 또는 VLAN에 유지하십시오.',
  'The network cannot be configured here: <reason>': '여기서는 네트워크를 설정할 수 없습니다: <reason>',
  'The network settings are not valid. Nothing was changed': '네트워크 설정이 올바르지 않습니다. 변경된 것은 없습니다.',
  'Other network settings are on trial. Confirm them or take them back first':
    '다른 네트워크 설정을 시험 적용 중입니다. 먼저 유지하거나 되돌리십시오.',
  'No network settings are on trial: they were confirmed, or the old ones are back':
    '시험 적용 중인 네트워크 설정이 없습니다. 이미 유지했거나 이전 설정으로 돌아갔습니다.',
  'a bond needs at least one card': '본드에는 카드가 하나 이상 필요합니다.',
  '{name} is defined twice': '{name}이(가) 두 번 정의되었습니다.',
  'card {card} is already a port of {bond}': '카드 {card}은(는) 이미 {bond}의 포트입니다.',
  'card {card} cannot be a port of {bond} and have its own settings; move them to the bond':
    '카드 {card}은(는) {bond}의 포트이므로 자체 설정을 가질 수 없습니다. 설정을 본드로 옮기십시오.',
  '{card} is a port of {bond}; put the VLAN on the bond': '{card}은(는) {bond}의 포트입니다. VLAN은 본드에 만드십시오.',
  'expected a card such as "card1" or a configured bond, found {found}':
    '"card1" 같은 카드나 설정된 본드가 필요합니다(입력값: {found}).',
  'is larger than the MTU of {parent}, which is {mtu}; raise that one too':
    '{parent}의 MTU({mtu})보다 큽니다. 상위 인터페이스의 MTU도 높이십시오.',
  '<what> with its prefix length, such as "10.0.0.11/24"': '프리픽스 길이를 포함한 <what>(예: "10.0.0.11/24")',
  'a prefix length behind the address, such as {example}': '주소 뒤의 프리픽스 길이(예: {example})',
  'a prefix length from 1 to {longest} behind "/"': '"/" 뒤의 프리픽스 길이(1~{longest})',
  'an address that a machine can have': '장비에 할당할 수 있는 주소',
  'an address of a machine; {address} is the network itself': '호스트 주소({address}은(는) 네트워크 주소)',
  'an address of a machine; {address} is the broadcast address of its network':
    '호스트 주소({address}은(는) 브로드캐스트 주소)',
  '<what> is there twice, first in {field}': '중복되었습니다: <what>(첫 위치: {field})',
  'says of no card; add "card: 1" for the first one, or its "mac"':
    '카드가 지정되지 않았습니다. "card: 1" 또는 "mac"을 추가하십시오.',
  'has both card and mac; leave one out': 'card와 mac 중 하나만 지정하십시오.',
  'card {card}': '카드 {card}',
  'the MAC address': 'MAC 주소',
  'a MAC address such as "52:54:00:12:34:56"': '"52:54:00:12:34:56" 같은 MAC 주소',
  'is the default route; write it as gateway': '기본 경로입니다. gateway에 지정하십시오.',
  'an IPv{family} address': 'IPv{family} 주소',
  '{router} is in no network of this {kind}; check it, and the prefix lengths in addresses':
    '{router}은(는) 이 인터페이스({kind})의 네트워크에 속하지 않습니다. 이 주소와 프리픽스 길이를 확인하십시오.',
  'the IPv{family} address of a router': '라우터의 IPv{family} 주소',
  'a default router for IPv{family}': 'IPv{family} 기본 게이트웨이',
  'write it as gateway': 'gateway에 지정하십시오.',
  'write it as gateway6': 'gateway6에 지정하십시오.',
}
