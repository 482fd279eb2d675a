import { CirclePauseIcon } from 'lucide-react'
import './events.css'

import { createElement, type ReactNode } from 'react'
import { Link } from 'react-router'

import { isRuleKind } from '../alerts/ruleKinds'
import { useText as useAlertText } from '../alerts/text'
import type { Event } from '../api/client'
import { iconOf } from './icons'
import { sentenceOf } from './sentences'
import { useText } from './text'

/** The key is found at run time. */
interface Rich {
  rich(key: string, values: Record<string, ReactNode>): ReactNode
}

/** How much of a query is shown, in characters. */
const sqlShown = 200

/** An event as a sentence, with links to its job and node. Events of unknown types show their English message. */
export function EventText({ event }: { event: Event }) {
  const t = useText()
  const { event_type: type, actor, job_id: job, node, message, attrs = {} } = event
  const alertText = useAlertText()
  /** The message of an alert begins with the kind of its rule. */
  const withKind = (text = '') => text.replace(/^\w+(?=: )/, kind => (isRuleKind(kind) ? alertText(kind) : kind))
  const values: Record<string, ReactNode> = {
    ...attrs,
    count: Number(attrs.count || 1),
    actor: <b translate="no">{actor}</b>,
    job: (
      <Link to={`/jobs/${job}`} translate="no">
        {event.job_name || job}
      </Link>
    ),
    node: (
      <Link to={`/nodes/${node}`} translate="no">
        {node}
      </Link>
    ),
    message: type.startsWith('alert_') ? withKind(message) : event.error_summary || message,
    sql: <code translate="no">{attrs.sql?.replace(/\s+/g, ' ').slice(0, sqlShown)}</code>,
  }
  const key = sentenceOf(event)
  return key ? (t as unknown as Rich).rich(key, values) : message || type
}

/** An event with the icon of its type, colored if someone should look at it. */
export function EventLine({ event }: { event: Event }) {
  const className = { error: 'event failed', warning: 'event waiting' }[event.paused ? 'info' : event.severity] ?? 'event'
  return (
    <span className={className}>
      {createElement(event.paused ? CirclePauseIcon : iconOf(event.event_type), { className: 'i', 'aria-hidden': true })}
      <span title={event.error_summary && event.message}>
        <EventText event={event} />
      </span>
    </span>
  )
}
