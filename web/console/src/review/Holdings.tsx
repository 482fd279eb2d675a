import './review.css'

import { CheckIcon, ClockIcon, PencilIcon, XIcon } from 'lucide-react'
import type { ReactNode } from 'react'
import { Link } from 'react-router'

import type { SavedDetails } from '../api/client'
import type { components } from '../api/schema'
import { Command } from '../components/Command'
import { download } from '../components/download'
import { useFormat } from '../i18n/format'
import { Columns } from './parts'
import { useText } from './text'

/** Something that a saved job holds, and what deleting the job does with it. */
export type Holding = components['schemas']['SavedHolding']

/** Whether a holding is a replication slot. */
export const isSlot = (holding: Holding) => holding.kind === 'replication_slot'

/** What the cluster keeps for a job, and deletes only on request. */
export const isPurgeable = (holding: Holding) => ['cursors', 'rejected_rows', 'alert_rule'].includes(holding.kind)

/** The table of what a job holds. */
export function Holdings({ job, holdings }: { job: SavedDetails; holdings: readonly Holding[] }) {
  return (
    <HoldingsTable>
      <Rows job={job} holdings={holdings} />
    </HoldingsTable>
  )
}

/** The table of what several jobs hold. Those that lose the most come first, and those with only their versions last, together. */
export function HoldingsOfJobs({ jobs }: { jobs: readonly { name: string; holdings?: Holding[] }[] }) {
  const format = useFormat()
  const holdsMore = (job: (typeof jobs)[number]) => job.holdings?.some(holding => holding.kind !== 'versions')
  const losses = (job: (typeof jobs)[number]) => job.holdings?.filter(holding => holding.outcome !== 'kept').length ?? 0
  const others = jobs.filter(holdsMore).toSorted((a, b) => losses(b) - losses(a))
  const plain = jobs.filter(job => !holdsMore(job))
  const count = plain.reduce((sum, job) => sum + (job.holdings?.[0]?.count ?? 0), 0)
  return (
    <HoldingsTable className="table-wrap of-jobs">
      {others.map(({ name, holdings = [] }) => (
        <Rows key={name} title={name} holdings={holdings} />
      ))}
      {plain.length > 0 && <Rows title={format.list(plain.map(job => job.name))} holdings={[{ kind: 'versions', count, outcome: 'released' }]} />}
    </HoldingsTable>
  )
}

function HoldingsTable({ className = 'table-wrap', children }: { className?: string; children: ReactNode }) {
  const t = useText()
  return (
    // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the keyboard scrolls it
    <div className={className} tabIndex={0} role="region" aria-label={t('holdings')}>
      <table className="holds">
        <thead>
          <tr>
            <th>{t('holds')}</th>
            <th>{t('whenYouDelete')}</th>
          </tr>
        </thead>
        {children}
      </table>
    </div>
  )
}

function Rows({ job, title, holdings }: { job?: SavedDetails; title?: string; holdings: readonly Holding[] }) {
  const dropsSlot = holdings.some(holding => isSlot(holding) && holding.outcome !== 'kept')
  return (
    <tbody>
      {title && (
        <tr>
          <th colSpan={2} scope="rowgroup" translate="no">
            {title}
          </th>
        </tr>
      )}
      {holdings.map((holding, i) => (
        <tr key={i}>
          <td>
            <Held job={job} holding={holding} dropsSlot={dropsSlot} />
          </td>
          <td className="nowrap">
            <Outcome holding={holding} />
          </td>
        </tr>
      ))}
    </tbody>
  )
}

function Held({ job, holding, dropsSlot }: { job?: SavedDetails; holding: Holding; dropsSlot: boolean }) {
  const t = useText()
  const format = useFormat()
  const { kind, name = '', server = '', count = 0, bytes = 0, outcome, reason, statement } = holding
  const size = format.bytes(bytes)
  const lines = (title: ReactNode, detail?: ReactNode) => (
    <>
      {title}
      <span className="subline dim">{detail}</span>
    </>
  )
  switch (kind) {
    case 'savepoints':
    case 'checkpoints':
      return lines(t(kind, { count }), t(dropsSlot ? 'unrestorable' : 'position', { size }))
    case 'cursors':
      return lines(t('cursors'), t(outcome === 'kept' ? 'cursorsKept' : 'cursorsDeleted'))
    case 'rejected_rows': {
      const link = job ? <Link to={`/jobs/${job.last_job_id}#problems`}>{t('viewRejected')}</Link> : ''
      return lines(t('rejectedRows', { count }), t.rich('neverWritten', { link }))
    }
    case 'alert_rule':
    case 'follower':
    case 'deletion':
      return t(`held_${kind}`, { name })
    case 'versions':
      return lines(t('versions', { count }), job && <DownloadFile job={job} />)
    case 'target_state':
      return lines(t('held_target_state'), reason)
  }
  const external = kind as 'replication_slot' | 'publication' | 'ledger_rows' | 'work_table' | 'consumer_group'
  return (
    <>
      {lines(t.rich(`held_${external}`, { name: <Columns names={[name]} /> }), t(bytes ? 'retains' : 'on', { server: withoutScheme(server), size }))}
      {outcome === 'kept' && reason && <span className="subline dim">{t('keptBecause', { reason })}</span>}
      {outcome === 'kept' && isSlot(holding) && <span className="subline waiting">{t('slotFillsDisk')}</span>}
      {outcome === 'kept' && statement && <Command text={statement} />}
    </>
  )
}

function DownloadFile({ job }: { job: SavedDetails }) {
  const t = useText()
  const name = `${job.name}.${job.format === 'hocon' ? 'conf' : job.format}`
  return (
    <button type="button" className="btn quiet small" onClick={() => download(new Blob([job.text]), name)}>
      {t('downloadFile')}
    </button>
  )
}

function Outcome({ holding: { kind, outcome, bytes } }: { holding: Holding }) {
  const t = useText()
  const format = useFormat()
  const status = (Icon: typeof XIcon, text: string) => (
    <span className={outcome === 'pending' ? 'status waiting' : 'status'}>
      <Icon className="i" aria-hidden />
      {text}
    </span>
  )
  const isDropped = ['replication_slot', 'publication', 'work_table'].includes(kind)
  if (kind === 'follower') return status(PencilIcon, t('becomesManual'))
  if (kind === 'deletion') return status(CheckIcon, t('canceled'))
  if (outcome === 'kept') return status(CheckIcon, t('kept'))
  if (outcome === 'pending') return status(ClockIcon, t(isDropped ? 'droppedLater' : 'deletedLater'))
  if (isDropped && bytes) return status(XIcon, t('droppedFrees', { size: format.bytes(bytes) }))
  return status(XIcon, t(isDropped ? 'dropped' : 'deleted'))
}

/** The address in a JDBC URL, without its scheme and parameters. */
const withoutScheme = (server: string) => server.replace(/^jdbc:\w+:(?:\/\/)?([^?]*).*$/, '$1')
