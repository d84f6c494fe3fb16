/** The machines of the cluster, live, and an invitation for those that are missing. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import { useOverview } from '../api/queries.ts'
import { AddButton } from '../display/Allowed.tsx'
import { Callout, Status } from '../display/Status.tsx'
import { NodeState } from '../overview/health.tsx'
import { AddNode } from '../pages/cluster/Nodes.tsx'
import { StepPanel, type StepProps } from './StepPanel.tsx'

/** The random name of an appliance that has booted without a seed. */
const generatedName = /^haechi-[0-9a-f]{6}$/

export function ClusterStep({ go }: StepProps) {
  const { t } = useTranslation('setup')
  const { t: common } = useTranslation()
  const overview = useOverview().data
  const [inviting, setInviting] = useState(false)
  const [role, setRole] = useState<'node' | 'witness'>('node')
  const nodes = overview?.nodes ?? []
  const serving = nodes.filter(({ role }) => role === 'node').length
  const witnesses = nodes.length - serving
  // An odd number of voters, or more than two: then a majority is left when one fails.
  const standing = serving < 2 ? (witnesses === 0 ? 'single' : 'noPair') : nodes.length === 2 ? 'pair' : 'whole'
  // Only an unconfigured node can start over with another name.
  const isUnnamed = nodes.length === 1 && overview!.revision <= 1 && generatedName.test(nodes[0]!.id)
  const invite = (wanted: 'node' | 'witness') => {
    setRole(wanted)
    setInviting(true)
  }
  return (
    <>
      <StepPanel title={t('cluster.title')} next={() => go({ step: 'address' })}>
        <Text data-testid="setup-standing" data-standing={standing}>
          {t(`cluster.${standing}`)}
        </Text>
        {isUnnamed && (
          <Callout kind="warn" title={t('cluster.unnamed', { name: nodes[0]!.id })}>
            {t('cluster.unnamedText')}
          </Callout>
        )}
        <table className="h-plain">
          <tbody>
            {nodes.map((node) => (
              <tr key={node.id}>
                <th scope="row">{node.id}</th>
                <td>
                  {node.role === 'witness' ? common('node.witness') : common('word.node')}
                  {node.self && ` · ${common('node.self')}`}
                </td>
                <td className="h-mono">{node.address}</td>
                <td>
                  {node.voter ? (
                    <NodeState node={node} revision={overview?.revision ?? 0} />
                  ) : (
                    <Status kind="busy">{t('cluster.joining')}</Status>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
        <div>
          <AddButton compact role="administrator" mr="xs" onClick={() => invite('node')} testId="invite-node">
            {t('cluster.inviteNode')}
          </AddButton>
          <AddButton compact role="administrator" onClick={() => invite('witness')} testId="invite-witness">
            {t('cluster.inviteWitness')}
          </AddButton>
        </div>
      </StepPanel>
      {/* Outside the panel, because submitting a nested form would also submit the step. */}
      <AddNode opened={inviting} role={role} close={() => setInviting(false)} />
    </>
  )
}
