import type { ReactNode } from 'react'
import { Link, type To } from 'react-router'

import type { Guided } from '../api/client'
import { useGet } from '../api/queries'
import { useFormat } from '../i18n/format'
import { type Trigger, TriggerText } from '../saved/Trigger'
import { stepLink, triggerKind } from './steps'
import type { Place } from './targets'
import { useText } from './text'

interface Props {
  job: Guided
  /** Undefined for an upload. */
  trigger?: Trigger
  source: { title: string; detail: string }
  place?: Place
}

/** The choices of a new job, each with the link to change it. */
export function Summary({ job, trigger, source, place }: Props) {
  const t = useText()
  const kind = triggerKind(trigger?.trigger)
  const target = place && job.within ? t(`in_${place}`, { target: job.target, within: job.within }) : job.target
  const isTimed = kind === 'schedule' || kind === 'after'
  return (
    <dl className="wizard-summary">
      <Entry name={t('source')} title={source.title} to={stepLink('tables')}>
        {source.detail}
      </Entry>
      <Entry name={t('target')} title={target} to={stepLink('target')}>
        {place !== 'table' && place !== 'topic' && <TableNames job={job} />}
      </Entry>
      <Entry name={t('trigger')} title={t(`trigger_${kind}`)} to={trigger && stepLink('trigger')}>
        {!trigger && t('once')}
        {trigger && (isTimed ? <TriggerText {...trigger} /> : t(`about_${kind}`))}
      </Entry>
      <Alerts job={job.name} />
    </dl>
  )
}

function TableNames({ job }: { job: Guided }) {
  const t = useText()
  const count = job.tables.filter(table => job.columns?.[table]?.target).length
  if (count > 0) return t('ownNames', { count })
  if (job.table_names && job.table_names !== '${table_name}') return t('namedLike', { pattern: job.table_names })
  return t('sameNames')
}

function Alerts({ job }: { job: string }) {
  const t = useText()
  const format = useFormat()
  const { data } = useGet('/alerts')
  if (!data) return null
  const rules = data.rules.filter(rule => !rule.job || rule.job === job)
  const channels = data.channels.map(channel => channel.name)
  const notified = channels.filter(name => rules.some(rule => !rule.channels?.length || rule.channels.includes(name)))
  return (
    <Entry name={t('alerts')} title={notified.length > 0 ? format.list(notified) : t('nobodyNotified')} to="/alerts" newTab>
      {channels.length > 0 ? t('rulesApply', { count: rules.length }) : t('noChannel')}
    </Entry>
  )
}

interface EntryProps {
  name: string
  title: string
  to?: To
  /** The link leaves the wizard, whose choices must stay. */
  newTab?: boolean
  children: ReactNode
}

function Entry({ name, title, to, newTab, children }: EntryProps) {
  const t = useText()
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        <b>{title}</b>
        <p>{children}</p>
      </dd>
      {to && (
        <dd>
          <Link to={to} target={newTab ? '_blank' : undefined} aria-label={t('changeOf', { name })}>
            {t('change')}
          </Link>
        </dd>
      )}
    </div>
  )
}
