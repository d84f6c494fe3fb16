/** Korean messages of the choice between forked histories. */
import type { forkMessages } from '../../../../messages/en/fork.ts'
import type { Translation } from '../../../../messages/message.ts'

export const fork: Translation<typeof forkMessages> = {
  atRevision: '{{nodes}}: 리비전 {{revision}}',
  otherServes: '클러스터의 이력이 갈라졌으며 {{nodes}}의 이력으로 서비스하고 있습니다. haechi recover를 실행하십시오.',
  noFailover: '이력이 갈라져 페일오버가 실패하거나 다른 구성으로 서비스할 수 있습니다.',
  unlisted: '{{nodes}}의 이력은 장비 목록이 달라, 한쪽의 전원을 끌 때까지 양쪽 모두 VIP를 보유할 수 있습니다.',
  none: '클러스터의 이력이 하나뿐입니다.',
  unknownMember: '{{node}}은(는) 이 클러스터에서 연결 가능한 노드나 위트니스가 아닙니다.',
  otherSideMissing:
    '다른 이력에 연결할 수 없습니다. {{nodes}}을(를) 시작하거나 업그레이드하십시오. 복구할 수 없는 장비는 haechi node remove로 삭제하십시오.',
  needsAll:
    '이 이력에는 리더가 없으므로 유지하려면 모든 장비가 필요합니다. {{nodes}}을(를) 시작하거나 업그레이드하십시오. 복구할 수 없는 장비가 있으면 모든 노드를 중지하고 haechi recover --from {{source}} --readmit으로 강제 복구하십시오.',
  notListed: '{{node}}의 클러스터에는 {{sender}}이(가) 없습니다. {{node}}에서 선택하십시오.',
  busy: '{{node}}이(가) 이미 다른 선택을 처리하고 있거나 중지하는 중입니다.',
  cannotWrite: '{{node}}이(가) 디스크에 쓸 수 없습니다.',
  noResponse: '{{node}}이(가) 응답하지 않았습니다. haechi recover로 현재 상태를 확인하십시오.',
  kept: '{{kept}}의 이력(리비전 {{revision}})을 유지하고 {{others}}의 이력(리비전 {{revisions}})은 따로 보관',
}
