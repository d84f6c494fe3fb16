/** 동적 쿼럼과 앵커 노드. */
import type { Templates } from './translator.ts'

export const quorum: Templates = {
  'the cluster has no anchor node': '클러스터에 앵커 노드가 없습니다.',
  'the anchor node is {anchor}, not {node}': '앵커 노드는 {node}이(가) 아니라 {anchor}입니다.',
  '{node} is running, or the cluster has a leader': '{node} 노드가 실행 중이거나 클러스터에 리더가 있습니다.',
  'a majority of the voters is needed: start {count} more, or see haechi recover':
    '과반의 투표 노드가 필요합니다. {count}대를 더 시작하거나 haechi recover를 참고하십시오.',
  'The cluster has an anchor node': '클러스터에 앵커 노드가 있습니다.',
  'wait for the normal quorum': '일반 쿼럼으로 복귀할 때까지 기다리십시오.',
  'no leader was elected in time': '제한 시간 안에 리더가 선출되지 않았습니다.',
  'The override failed': '강제 해제에 실패했습니다.',
  'the configuration is frozen until a majority of the voters is back':
    '과반의 투표 노드가 돌아올 때까지 구성을 변경할 수 없습니다.',
  'this node still holds a lease as the anchor': '이 노드가 아직 앵커 노드로서 리스를 보유하고 있습니다.',
  '{node} could not win an election': '{node} 노드는 선거에서 이길 수 없습니다.',
  'too few voters can write to their disks': '디스크에 쓸 수 있는 투표 노드가 부족합니다.',
  'to the preferred node {node}': '선호 노드 {node}(으)로',
  'because of the disk': '디스크 문제로',
  '{node} confirmed as powered off': '{node} 노드의 전원이 꺼져 있음을 확인함',
  'it keeps serving as the anchor node, and the configuration is frozen':
    '앵커 노드로서 서비스를 계속하며, 구성은 변경할 수 없습니다.',
  'no leader is elected without the anchor node {anchor}: start it, or power it off and run haechi quorum override':
    '앵커 노드 {anchor} 없이는 리더를 선출하지 않습니다. 이 노드를 시작하거나, 전원을 끈 뒤 haechi quorum override를 실행하십시오.',
}
