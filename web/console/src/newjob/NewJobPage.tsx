import { useEffect, useRef, useState } from 'react'
import { Link } from 'react-router'

import type { ConnectionView, Guided, Upload } from '../api/client'
import { useGet } from '../api/queries'
import { Field } from '../components/Field'
import { Refusal } from '../components/FormDialog'
import { type Trigger, TriggerFields } from '../saved/Trigger'
import { Page } from '../shell/Page'
import { edit } from '../submit/draft'
import { isReady } from './check'
import { useDrafted } from './draft'
import { Mapping } from './Mapping'
import { Review } from './Review'
import { TablePicker } from './TablePicker'
import { TargetStep } from './TargetStep'
import { useText } from './text'
import { UploadColumns, UploadField } from './Upload'

const allSteps = ['source', 'tables', 'target', 'trigger', 'review'] as const

export function Component() {
  const t = useText()
  const [at, go] = useState(0)
  const [choices, setChoices] = useState<Partial<Guided>>({})
  const [trigger, setTrigger] = useState<Trigger>({ trigger: 'manual' })
  const [upload, setUpload] = useState<Upload>()
  const steps = allSteps.filter(s => !upload || s !== 'trigger')
  const step = steps[at]!
  const picking = step === 'tables' && !upload
  const job: Guided = { name: `${choices.source?.split('/').pop()}-to-${choices.target}`, source: '', target: '', tables: [], max_rejected: upload ? 0 : 100, ...choices, follow: at > 2 && trigger.trigger === 'continuous', scheduled: at > 2 && !!trigger.schedule }
  const change = (part: Partial<Guided>) => setChoices(before => ({ ...before, ...part }))
  const connections = useGet('/connections')
  const catalog = useGet('/connections/{name}/catalog', { params: { path: { name: job.source }, query: { list: 'tables' } } }, { enabled: picking })
  const source = catalog.isPlaceholderData ? undefined : catalog.data
  const unlisted = source?.kind === 'topics' && !source.tables.length // some protocols cannot list their queues
  const planning = at > 1 && !!job.target
  const { data: drafted, error } = useDrafted(job, planning)
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    if (at > 0) heading.current?.focus()
  }, [at])
  const ready = step === 'tables' ? !picking || job.tables.some(name => name) : isReady(drafted?.checked)
  const begin = (name: string, uploaded?: Upload) => {
    setUpload(uploaded)
    if (name !== job.source) setChoices({ source: name })
    setTrigger({ trigger: 'manual' })
    go(1)
  }
  const back = (
    <button className="btn" onClick={() => go(at - 1)}>
      {t('back')}
    </button>
  )
  return (
    <Page title={t('title')} above={[{ title: t('jobs'), to: '/jobs' }]}>
      <div className="new-job">
        <div className="list-bar">
          <ol className="new-job-steps" aria-label={t('steps')}>
            {steps.map(s => (
              <li key={s} aria-current={s === step ? 'step' : undefined}>
                {t(s)}
              </li>
            ))}
          </ol>
          <Link className="push" to="/submit" onClick={() => drafted && edit({ text: drafted.text, format: 'hocon', variables: {} })}>
            {t(drafted ? 'openEditor' : 'writeFile')}
          </Link>
        </div>
        <h1 ref={heading} tabIndex={-1}>
          {t(upload && step === 'tables' ? 'title_columns' : `title_${step}`)}
        </h1>
        {step === 'source' && <Sources connections={connections.data} choose={begin} />}
        {step === 'source' && <UploadField done={uploaded => begin(uploaded.path, uploaded)} />}
        {step === 'tables' && (upload || source?.kind === 'files') && <Field label={t('encoding')} placeholder="UTF-8, GBK, Shift_JIS" value={job.encoding ?? ''} onChange={e => change({ encoding: e.target.value })} />}
        {step === 'tables' && upload && <UploadColumns upload={upload} />}
        {picking && source?.kind === 'files' && <Field label={t('path')} placeholder="/exports/*.csv" value={job.tables[0] ?? ''} onChange={e => change({ tables: [e.target.value] })} />}
        {picking && unlisted && <Field label={t('sourceName')} value={job.tables[0] ?? ''} onChange={e => change({ tables: [e.target.value] })} />}
        {picking && source?.kind !== 'files' && !unlisted && !catalog.error && <TablePicker tables={source?.tables} more={source?.more} chosen={job.tables} choose={tables => change({ tables })} />}
        {step === 'target' && <TargetStep job={job} change={change} source={source} connections={connections.data ?? []} />}
        {step === 'trigger' && source?.follows && <p className="dim">{t('continuousHint')}</p>}
        {step === 'trigger' && <TriggerFields value={trigger} change={setTrigger} streaming={!!source?.follows} />}
        <Refusal error={(planning ? error : step === 'tables' ? catalog.error : connections.error)?.message} />
        {planning && !error && (step === 'target' || (step === 'trigger' && drafted && !ready)) && <Mapping checked={drafted?.checked} />}
        {step === 'review' && <Review job={job} change={change} trigger={upload ? undefined : trigger} drafted={drafted} back={back} />}
        {step !== 'source' && step !== 'review' && (
          <div className="new-job-actions">
            {back}
            <button className="btn primary" aria-disabled={!ready} onClick={() => ready && go(at + 1)}>
              {t('next')}
            </button>
          </div>
        )}
      </div>
    </Page>
  )
}

function Sources({ connections, choose }: { connections?: readonly ConnectionView[]; choose: (name: string) => void }) {
  const t = useText()
  return (
    <>
      {connections?.length === 0 && <p>{t('noConnections')}</p>}
      <div className="new-job-cards">
        {connections?.map(({ name, address, problem }) => (
          <button key={name} className="option-card" translate="no" onClick={() => choose(name)}>
            <b>{name}</b> <span className={`subline ${problem ? 'failed' : 'dim'}`}>{problem ?? address}</span>
          </button>
        ))}
      </div>
      <p>
        <Link to="/connections">{t('connections')}</Link>
      </p>
    </>
  )
}
