/** The frame of a banner about the quorum. A lost machine is the cause, so it takes the title. */
import type { ComponentProps } from 'react'
import { useTranslation } from 'react-i18next'
import { sentence } from '../../../messages/en/common.ts'
import { findingsMessages, messageNameOf } from '../../../messages/en/findings.ts'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { Callout, StatusIcon } from '../display/Status.tsx'
import { localize } from '../words/localize.ts'
import { lostMachines } from './lost-machines.ts'

type Props = ComponentProps<typeof Callout> & { readonly nodes: ClusterOverview['nodes']; readonly title: string }

export function QuorumCallout({ nodes, title, children, ...callout }: Props) {
  // Renders the titles again when the language changes.
  useTranslation()
  const lost = lostMachines(nodes)
    .map(({ code, object }) => sentence(findingsMessages[messageNameOf(code)]({ object })))
    .map((message) => localize(message.text, message))
  return (
    <Callout mb="sm" icon={<StatusIcon kind={callout.kind} size={18} />} title={lost.join(' ') || title} {...callout}>
      {lost.length > 0 && <div>{title}</div>}
      {children}
    </Callout>
  )
}
