/** The kinds of findings of the Kubernetes controller. */
export const kubernetesFindings = {
  'kubernetes-failing': {
    kind: 'kubernetes',
    before: 'destination-failing',
    raiseMs: 30_000,
    clearMs: 30_000,
    cause: [
      'The Kubernetes controller of {{object}} is failing',
      '{{object}}의 Kubernetes 컨트롤러에 오류가 있습니다.',
    ],
    remedy: [
      'The last configuration stays active. Check the API server, the credentials and their permissions.',
      '마지막 구성을 계속 사용합니다. API 서버, 자격 증명과 권한을 확인하십시오.',
    ],
  },
  'kubernetes-refused': {
    kind: 'kubernetes',
    before: 'destination-failing',
    raiseMs: 60_000,
    clearMs: 30_000,
    cause: ['Kubernetes objects of {{object}} are refused', '{{object}}의 Kubernetes 오브젝트가 거부되었습니다.'],
    remedy: [
      'See the reasons on the Kubernetes page, and correct the objects.',
      'Kubernetes 페이지에서 사유를 확인하고 오브젝트를 수정하십시오.',
    ],
  },
} as const
