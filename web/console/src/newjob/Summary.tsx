import type { ReactNode } from 'react'
import { Link, type To } from 'react-router'

import { appliesTo, type RuledJob } from '../alerts/ruleKinds'
import type { Guided } from '../api/client'
import { useGet } from '../api/queries'
import { useFormat } from '../i18n/format'
import { type Trigger, TriggerText } from '../saved/Trigger'
import { limitInMinutes } from '../saved/triggers'
import { stepLink, triggerKind } from './steps'
import type { TableChoice } from './tables/choices'
import { useSummary } from './tables/summary'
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
  const format = useFormat()
  const shaped = trigger ? Object.entries(job.columns ?? {}) : []
  const limit = limitInMinutes(trigger ?? {})
  const kind = triggerKind(trigger?.trigger)
  const target = place && job.within ? t(`in_${place}`, { target: job.target, within: job.within }) : job.target
  const isTimed = kind === 'schedule' || kind === 'after'
  return (
    <dl className="wizard-summary">
      <Entry name={t('source')} title={source.title} to={stepLink('tables')}>
        {source.detail}
        {job.new_tables && <Line>{t('withNewTables')}</Line>}
      </Entry>
      {shaped.length > 0 && (
        <Entry name={t('shaping')} title={t('shapedTables', { count: shaped.length })} to={stepLink('tables')}>
          {shaped.map(([table, choice]) => (
            <Choices key={table} table={table} choice={choice} />
          ))}
        </Entry>
      )}
      <Entry name={t('target')} title={target} to={stepLink('target')}>
        {place !== 'table' && place !== 'topic' && <TableNames job={job} />}
      </Entry>
      <Entry name={t('trigger')} title={t(`trigger_${kind}`)} to={trigger && stepLink('trigger')}>
        {!trigger && t('once')}
        {trigger && (isTimed ? <TriggerText {...trigger} /> : t(`about_${kind}`))}
        {job.retries !== undefined && <Line>{t('retryCount', { count: job.retries })}</Line>}
        {!!job.rate_limit && <Line>{t('rateOf', { count: job.rate_limit })}</Line>}
        {limit > 0 && <Line>{t('limitOf', { time: format.duration(limit * 60_000) })}</Line>}
      </Entry>
      <Alerts job={{ name: job.name, trigger: kind, streaming: !!job.follow }} />
    </dl>
  )
}

function Line({ children }: { children: ReactNode }) {
  return <span className="summary-line">{children}</span>
}

/** What a table withholds from its target, by name, and a count of its other choices. */
function Choices({ table, choice: { masks, include, exclude, where, cursor, ...others } }: { table: string; choice: TableChoice }) {
  const t = useText()
  const format = useFormat()
  const summaryOf = useSummary()
  return (
    <>
      <span className="summary-table" translate="no">
        {table}
      </span>
      {masks && <Line>{t('maskedColumns', { columns: format.list(Object.keys(masks)) })}</Line>}
      {include && <Line>{t('onlyColumns', { columns: format.list(include) })}</Line>}
      {exclude && <Line>{t('leftOutColumns', { columns: format.list(exclude) })}</Line>}
      {where && <Line>{t.rich('onlyRows', { condition: <code>{where}</code> })}</Line>}
      {cursor && <Line>{t('byCursor', { column: cursor })}</Line>}
      <Line>{summaryOf(others, '')}</Line>
    </>
  )
}

function TableNames({ job }: { job: Guided }) {
  const t = useText()
  const count = job.tables.filter(table => job.columns?.[table]?.target).length
  if (count > 0) return t('ownNames', { count })
  if (job.table_names && job.table_names !== '${table_name}') return t('namedLike', { pattern: job.table_names })
  return t('sameNames')
}

function Alerts({ job }: { job: RuledJob }) {
  const t = useText()
  const format = useFormat()
  const { data } = useGet('/alerts')
  if (!data) return null
  const rules = data.rules.filter(rule => appliesTo(rule, job))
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
