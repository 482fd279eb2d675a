import { useQueryClient } from '@tanstack/react-query'
import { ScaleIcon, WrenchIcon } from 'lucide-react'
import { useId, useMemo, useState } from 'react'

import { api, type JobDetails, Problem } from '../../api/client'
import { type Answer, keyOf, useGet } from '../../api/queries'
import { Empty, Failure } from '../../components/Blank'
import { Dialog } from '../../components/Dialog'
import { type Column, Table } from '../../components/Table'
import { Age, Time } from '../../components/Time'
import { useFormat } from '../../i18n/format'
import { mayAct, useAccess } from '../../shell/access'
import { Bones } from '../Bones'
import { useText } from '../text'

type Comparison = Answer<'/jobs/{job}/comparisons'>['comparisons'][number]
type Target = NonNullable<Comparison['targets']>[number]

const differing = (targets: readonly Target[] = []) => targets.reduce((sum, r) => sum + r.missing + r.changed + r.extra, 0)

/** Compares source and target of the job, shows the results, and repairs the target. */
export default function ComparisonsTab({ job }: { job: JobDetails }) {
  const t = useText()
  const init = { params: { path: { job: job.job_id } } }
  const { data, error, refetch } = useGet('/jobs/{job}/comparisons', init, { every: 3000 })
  if (!data) return error ? <Failure title={t('comparisonsFailed')} error={error} retry={() => void refetch()} /> : <Bones lines={4} />
  const [last, ...earlier] = data.comparisons
  return (
    <>
      <Actions job={job} last={last} since={data.running_since_ms} />
      {last ? <Result jobID={job.job_id} of={last} /> : data.running_since_ms === null && <Empty title={t('notCompared')}><p>{t('notComparedWhy')}</p></Empty>}
      {earlier.length > 0 && <Earlier rows={earlier} />}
    </>
  )
}

function Actions({ job, last, since }: { job: JobDetails; last?: Comparison; since: number | null }) {
  const t = useText()
  const client = useQueryClient()
  const { data: access } = useAccess()
  const [asked, setAsked] = useState(false)
  const [problem, setProblem] = useState<string>()
  const [begins, setBegins] = useState(false)
  const why = useId()
  const may = mayAct(access, 'operator')
  const busy = since !== null || begins
  const repairable = differing(last?.targets) > 0 && !last?.targets?.some(r => r.unrepairable && differing([r]) > 0)
  const begin = async (repair: boolean) => {
    setAsked(false)
    setProblem(undefined)
    setBegins(true)
    try {
      await api.POST('/jobs/{job}/comparisons', { params: { path: { job: job.job_id } }, body: { repair } })
    } catch (failed) {
      setProblem(failed instanceof Problem ? failed.message : String(failed))
    }
    await client.invalidateQueries({ queryKey: keyOf('/jobs/{job}/comparisons', { params: { path: { job: job.job_id } } }) })
    setBegins(false)
  }
  const button = (text: string, Icon: typeof ScaleIcon, act: () => void) => (
    <button className="btn" onClick={() => may && !busy && act()} aria-disabled={!may || busy || undefined} aria-describedby={may ? undefined : why} title={may ? undefined : t('needsOperator')}>
      <Icon className="i" aria-hidden />
      <span>{text}</span>
    </button>
  )
  return (
    <>
      <div className="row">
        {button(t('compareNow'), ScaleIcon, () => void begin(false))}
        {repairable && button(t('askRepair'), WrenchIcon, () => setAsked(true))}
        {!may && <span className="dim" id={why}>{t('needsOperator')}</span>}
        {since !== null && <span role="status">{t.rich('comparingFor', { time: <Age since={since} /> })}</span>}
      </div>
      {problem && <p className="failed" role="alert">{problem}</p>}
      <Dialog
        title={t('repairTitle')}
        opened={asked}
        close={() => setAsked(false)}
        actions={
          <>
            <button className="btn" onClick={() => setAsked(false)} data-autofocus>{t('repairNot')}</button>
            <button className="btn destroy" onClick={() => void begin(true)}>{t('repair')}</button>
          </>
        }
      >
        <Changes targets={last?.targets ?? []} />
        <p>{t('repairHow')}</p>
      </Dialog>
    </>
  )
}

/** What a repair changes in each target. */
function Changes({ targets }: { targets: readonly Target[] }) {
  const t = useText()
  const { number } = useFormat()
  return (
    <ul>
      {targets.filter(r => differing([r]) > 0).map(r => (
        <li key={r.target}>{t('repairs', { target: r.target, inserts: number(r.missing), updates: number(r.changed), deletes: number(r.extra) })}</li>
      ))}
    </ul>
  )
}

/** In words: how many rows differ, or why that is not known. */
function useSummary() {
  const t = useText()
  const { number } = useFormat()
  return (c: Comparison) => {
    if (c.error) return c.error
    const rows = differing(c.targets)
    const found = rows ? t('rowsDiffer', { count: rows, rows: number(rows) }) : t('noDifference')
    return c.repaired ? t('afterRepair', { found }) : found
  }
}

function Result({ jobID, of }: { jobID: string; of: Comparison }) {
  const t = useText()
  const { number } = useFormat()
  const summary = useSummary()
  const columns = useMemo((): Column<Target>[] => {
    const count = (id: 'source_rows' | 'target_rows' | 'missing' | 'changed' | 'extra' | 'changing', title: string): Column<Target> => ({ id, title, className: 'right', cell: r => number(r[id]) })
    return [
      { id: 'target', title: t('target'), cell: r => <span translate="no">{r.target}</span> },
      count('source_rows', t('sourceRows')),
      count('target_rows', t('targetRows')),
      count('missing', t('missingRows')),
      count('changed', t('changedRows')),
      count('extra', t('extraRows')),
      count('changing', t('changingRows')),
    ]
  }, [t, number])
  return (
    <section className="section">
      <header>
        <h2 className={of.error || differing(of.targets) ? 'failed' : undefined}>{summary(of)}</h2>
        <Time ms={of.ended_ms} />
      </header>
      {!!of.targets?.length && <Table label={t('targets')} columns={columns} rows={of.targets} id={r => r.target} />}
      {differing(of.targets) > 0 && <p>{t.rich('seeRows', { command: <code translate="no">seikan verify {jobID}</code> })}</p>}
    </section>
  )
}

function Earlier({ rows }: { rows: readonly Comparison[] }) {
  const t = useText()
  const summary = useSummary()
  return (
    <section className="section">
      <header>
        <h2>{t('earlierComparisons')}</h2>
      </header>
      <ul>
        {rows.map(c => (
          <li key={c.ended_ms}>
            <Time ms={c.ended_ms} /> {summary(c)}
          </li>
        ))}
      </ul>
    </section>
  )
}
