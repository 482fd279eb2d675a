import { CheckIcon, ClockIcon, InfoIcon, RefreshCwIcon } from 'lucide-react'
import { useState } from 'react'
import { Link, useNavigate } from 'react-router'

import { useChange } from '../api/change'
import { api, type JobDetails, Problem } from '../api/client'
import { useGet } from '../api/queries'
import { FlowBody, FlowFooter } from '../components/Flow'
import { Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { ChangeRow, ChangeTable } from './ChangeTable'
import { ConfirmDeletions, DeletesData, type Deletion, Deletions } from './Deletions'
import { Columns, Effect, PlanColumns, useFirst, Warning } from './parts'
import { shortener, toggled } from './plan'
import { approvalsOf, droppedBy, inScope, type SchemaChange } from './schema'
import { SchemaRow } from './SchemaRow'
import { useText } from './text'

type Decisions = Partial<Record<'approve' | 'approve_drop' | 'ignore', SchemaChange[]>>

const onlyConnection = (systems: JobDetails['sources']) => (systems?.length === 1 ? systems[0]?.connection : undefined)

interface Props {
  job: JobDetails
  changes: SchemaChange[]
  /** The changes have replaced those about which the user wanted to decide. */
  outdated: boolean
  showNewChanges: () => Promise<void>
}

/** The body and the footer of the page for schema changes. */
export function SchemaDecision({ job, changes, outdated, showNewChanges }: Props) {
  const t = useText()
  const navigate = useNavigate()
  const { run, error } = useChange()
  const [revived, setRevived] = useState<string[]>([])
  const [drops, setDrops] = useState<string[]>([])
  const [asking, setAsking] = useState(false)
  const [shown, more] = useFirst(changes)
  const short = shortener(changes.map(change => change.table))
  const waiting = inScope(changes, [])
  const scope = inScope(changes, revived)
  const approvals = approvalsOf(scope, drops)
  const applied = [...approvals.approve, ...approvals.approve_drop]
  const jobPath = `/jobs/${job.job_id}#report`

  const deletionOf = (change: SchemaChange): Deletion => ({
    id: change.id,
    title: t.rich('dropColumns', {
      count: droppedBy(change).length,
      columns: <Columns names={droppedBy(change)} />,
      table: short(change.table),
    }),
    ifKept: t(change.needs_drop ? 'needsDrop' : 'keptStale'),
    ifDeleted: t('valuesDeleted'),
    warns: change.needs_drop,
  })
  const losses = [
    ...approvals.approve_drop.map(change => deletionOf(change).title),
    ...approvals.approve.filter(change => change.erases_dropped).map(change => t('erasesOf', { table: short(change.table) })),
  ]
  const decide = async (decisions: Decisions, notice: string) => {
    try {
      for (const [decision, chosen] of Object.entries(decisions).filter(([, list]) => list.length > 0)) {
        const body = { changes: chosen.map(change => change.id), decision }
        await api.POST('/jobs/{job}/schema-changes', { params: { path: { job: job.job_id } }, body })
      }
    } catch (refused) {
      if (refused instanceof Problem && refused.status === 409) return showNewChanges()
      throw refused
    }
    notify(notice)
    await navigate(jobPath)
  }
  const approve = () => decide(approvals, t('schemaApproved'))
  const ignore = () => decide({ ignore: waiting }, t('schemaIgnored'))
  const toggleRevived = (id: string) => setRevived(toggled(revived, id))

  const back = (
    <>
      <Link className="btn" to={jobPath}>
        {t(waiting.length ? 'decideLater' : 'viewJob')}
      </Link>
      {waiting.length > 0 && (
        <RoleButton needs="operator" className="quiet" onClick={() => void run(ignore)}>
          {t('ignore')}
        </RoleButton>
      )}
    </>
  )
  const source = onlyConnection(job.sources) ?? t('theSource')
  const offers = scope.filter(change => droppedBy(change).length > 0).map(deletionOf)
  const lead = waiting.some(change => change.blocked) ? 'untilDecidedBlocked' : 'untilDecided'
  return (
    <>
      <FlowBody title={t('schemaChanged', { count: changes.length, source })} lead={t(waiting.length ? lead : 'allDecided')}>
        {outdated && (
          <Warning icon={RefreshCwIcon} title={t('schemaOutdated')}>
            <p>{t('schemaOutdatedHint')}</p>
          </Warning>
        )}
        <PlanColumns side={<Consequences job={job} applied={applied} waiting={waiting.length} />}>
          <ChangeTable more={more}>
            {shown.map(change => (
              <SchemaRow
                key={`${change.pipeline} ${change.table}`}
                change={change}
                name={short(change.table)}
                drops={drops.includes(change.id)}
                revived={revived.includes(change.id)}
                toggleRevived={() => toggleRevived(change.id)}
              />
            ))}
            <UnchangedRow job={job} changed={changes.length} />
          </ChangeTable>
          <Deletions deletions={offers} target={onlyConnection(job.targets)} chosen={drops} choose={setDrops} />
        </PlanColumns>
      </FlowBody>
      <FlowFooter back={back} status={error ? <Refusal error={error} /> : <DeletesData deletes={losses.length > 0} />}>
        {applied.length > 0 && (
          <RoleButton
            needs="operator"
            className={losses.length ? 'destroy' : 'primary'}
            onClick={() => (losses.length ? setAsking(true) : void run(approve))}
          >
            {t(losses.length ? 'applyAndDelete' : 'applyChanges')}
          </RoleButton>
        )}
        {asking && <ConfirmDeletions losses={losses} send={approve} close={() => setAsking(false)} />}
      </FlowFooter>
    </>
  )
}

const unchanged = { icon: CheckIcon, className: 'canceled' }

function UnchangedRow({ job, changed }: { job: JobDetails; changed: number }) {
  const t = useText()
  const tables = useGet('/jobs/{job}/tables', { params: { path: { job: job.job_id }, query: { limit: '1' } } }).data
  const count = (tables?.total ?? 0) - changed
  if (count <= 0) return null
  return (
    <ChangeRow look={unchanged} change={t('unchanged')} subject={<span>{t('tables', { count })}</span>}>
      {t('allAsBefore')}
    </ChangeRow>
  )
}

function Consequences({ job, applied, waiting }: { job: JobDetails; applied: SchemaChange[]; waiting: number }) {
  const t = useText()
  const follows = job.job_mode === 'STREAMING' && !job.finished_ms
  const when = follows ? 'alteredNow' : 'alteredLater'
  const copied = applied.filter(change => change.copies_again).length
  return (
    <>
      <h2>{t('whenYouApply')}</h2>
      <ul className="effects">
        {applied.length === 0 && <Effect icon={InfoIcon}>{t('nothingToApply')}</Effect>}
        {applied.length > 0 && <Effect icon={CheckIcon}>{t(when, { count: applied.length })}</Effect>}
        {copied > 0 && <Effect icon={ClockIcon}>{t('copiedAgain', { count: copied })}</Effect>}
      </ul>
      {waiting > 0 && (
        <>
          <h2>{t('ifYouIgnore')}</h2>
          <ul className="effects">
            <Effect icon={InfoIcon}>{t('ignoreEffect', { count: waiting })}</Effect>
          </ul>
        </>
      )}
    </>
  )
}
