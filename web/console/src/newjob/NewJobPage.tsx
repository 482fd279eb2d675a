import { useState } from 'react'
import { Link, useNavigate, useSearchParams } from 'react-router'

import type { Guided, JobFile } from '../api/client'
import { useGet } from '../api/queries'
import { Flow, FlowFooter } from '../components/Flow'
import { useFormat } from '../i18n/format'
import type { Trigger } from '../saved/Trigger'
import { Page } from '../shell/Page'
import { edit } from '../submit/draft'
import { useDrafted } from './draft'
import { FileDrawer } from './FileDrawer'
import { FileButton, ForOperators, NextButton, Steps } from './Frame'
import { freeName } from './freeName'
import { useLeaveGuard } from './leaving'
import { RateField } from './RateField'
import { ReviewStep } from './ReviewStep'
import { SourceStep } from './SourceStep'
import { useStatus } from './status'
import { allSteps, stepLink, type StepName, useStep } from './steps'
import { Summary } from './Summary'
import { useSystem } from './system'
import { useChosenTables } from './tables/catalog'
import { TablesStep } from './tables/TablesStep'
import { isReady, placeIn } from './targets'
import { TargetStep } from './TargetStep'
import { useText } from './text'
import { TriggerChecks, TriggerStep } from './TriggerStep'
import { useUploadSample } from './upload'
import { type Uploaded, UploadField } from './UploadField'
import { UploadStep } from './UploadStep'

/** Creates a job step by step. */
export function Component() {
  const t = useText()
  return (
    <Page title={t('title')} above={[{ title: t('jobs'), to: '/jobs' }]}>
      <ForOperators>
        <NewJob />
      </ForOperators>
    </Page>
  )
}

/** The choices of a new job. Another source discards them. */
function useChoices() {
  const [choices, setChoices] = useState<Partial<Guided>>({})
  const [trigger, setTrigger] = useState<Trigger>({ trigger: 'manual' })
  const [upload, setUpload] = useState<Uploaded>()
  const [furthest, setFurthest] = useState<StepName>('source')
  const sourceName = upload?.name.replace(/\..*/, '') ?? choices.source
  const { data: savedJobs } = useGet('/saved-jobs', undefined, { enabled: !!choices.source })
  const job: Guided = {
    name: freeName(`${sourceName}-to-${choices.target}`, savedJobs),
    source: '',
    target: '',
    tables: [],
    ...choices,
    follow: trigger.trigger === 'continuous',
    scheduled: !upload, // any saved job may run again, so each gets the policy that the Tables step shows
  }
  const change = (part: Partial<Guided>) => setChoices(before => ({ ...before, ...part }))
  const begin = (source: string, uploaded?: Uploaded) => {
    if (source === job.source) return
    setChoices({ source })
    setTrigger({ trigger: 'manual' })
    setUpload(uploaded)
    setFurthest('tables')
  }
  const steps = allSteps.filter(step => !upload || step !== 'trigger')
  const reachable = steps.slice(0, steps.indexOf(furthest) + 1)
  const reach = (step: StepName) => reachable.includes(step) || setFurthest(step)
  return { job, change, trigger, setTrigger, upload, begin, steps, reachable, reach }
}

/** Whether the second step is finished, what its footer says, and how the review describes the source. */
function useSelection(job: Guided, upload: Uploaded | undefined) {
  const t = useText()
  const format = useFormat()
  const tables = useChosenTables(job)
  const { data: sample, isPlaceholderData } = useUploadSample(job, !!upload)
  const kind = useSystem(upload ? '' : job.source)?.kind
  const isPathOrTopic = (kind === 'files' || kind === 'topics') && job.tables.length === 1
  if (isPathOrTopic) return { ...tables, title: t('nameFrom', { name: job.tables[0]!, source: job.source }) }
  if (!upload) return { ...tables, title: t('tablesFrom', { count: job.tables.length, source: job.source }) }
  const title = `${upload.name}, ${format.bytes(upload.bytes)}`
  if (!sample || isPlaceholderData) return { ready: false, summary: '', title }
  const summary = t(sample.rejected ? 'rowsRejected' : 'rowsReady', { count: sample.rows, rejected: sample.rejected })
  return { ready: true, summary, title }
}

function NewJob() {
  const t = useText()
  const navigate = useNavigate()
  const [query] = useSearchParams()
  const { job, change, trigger, setTrigger, upload, begin, steps, reachable, reach } = useChoices()
  const step = useStep(reachable, 'source')
  const [showsFile, setShowsFile] = useState(false)
  const [invalidRate, setInvalidRate] = useState(false)
  const guard = useLeaveGuard(job.tables.length > 0 || !!upload)
  const source = useSystem(upload ? '' : job.source)
  const place = placeIn(useSystem(job.target), source)
  const selection = useSelection(job, upload)
  // What change data capture lacks is the concern of the Trigger step, and must not hide the targets.
  const checked = step === 'target' ? { ...job, follow: false } : job
  const drafted = useDrafted(checked, undefined, !!job.target && step !== 'source' && step !== 'tables')
  const status = useStatus(step, job, drafted)

  const at = steps.indexOf(step)
  const lacksUpstream = step === 'trigger' && trigger.trigger === 'after' && !trigger.after
  const ready = step === 'tables' ? selection.ready : isReady(drafted.readiness, job.target) && !lacksUpstream && !invalidRate
  const go = (next: StepName) => {
    reach(next)
    void navigate(stepLink(next))
  }
  const chooseSource = (name: string, uploaded?: Uploaded) => {
    begin(name, uploaded)
    void navigate(stepLink('tables'))
  }
  const openEditor = (file: JobFile) => {
    edit({ text: file.text, format: 'hocon', variables: {} })
    guard.allow()
    void navigate('/submit')
  }
  const back = (
    <Link className="btn" to={at > 0 ? stepLink(steps[at - 1]!) : '/jobs'}>
      {t(at > 0 ? 'back' : 'backToJobs')}
    </Link>
  )
  const chosenTrigger = reachable.includes('review') ? trigger.trigger : undefined
  const header = (
    <>
      <Steps steps={steps} current={step} reachable={reachable} job={job} trigger={chosenTrigger} upload={upload?.name} />
      {step === 'source' && <FileButton onClick={() => void navigate('/submit')}>{t('bringFile')}</FileButton>}
      {step !== 'source' && <FileButton onClick={() => setShowsFile(true)}>{t('viewFile')}</FileButton>}
    </>
  )
  const uploadFirst = query.get('start') === 'upload'
  const uploadField = <UploadField focused={uploadFirst} done={file => chooseSource(file.path, file)} />
  const savedTrigger = upload ? undefined : trigger
  const showsPanel = step === 'tables' && query.has('table')
  return (
    <Flow layout={showsPanel ? 'shaping' : undefined} header={header}>
      {step === 'source' && <SourceStep chosen={job.source} choose={chooseSource} upload={uploadField} uploadFirst={uploadFirst} />}
      {step === 'tables' && (upload ? <UploadStep file={upload} job={job} change={change} /> : <TablesStep job={job} change={change} />)}
      {step === 'target' && <TargetStep job={job} change={change} source={source} drafted={drafted} />}
      {step === 'trigger' && (
        <TriggerStep
          trigger={trigger}
          change={setTrigger}
          notContinuous={source?.follows ? undefined : t('cannotFollow', { source: job.source })}
          retries={job.retries}
          setRetries={retries => change({ retries })}
          rate={<RateField job={job} change={change} setInvalid={setInvalidRate} />}
        >
          <TriggerChecks job={job} drafted={drafted} />
        </TriggerStep>
      )}
      {step === 'review' && (
        <ReviewStep
          job={job}
          rename={name => change({ name })}
          trigger={savedTrigger}
          drafted={drafted}
          summary={<Summary job={job} trigger={savedTrigger} source={{ title: selection.title, detail: selection.summary }} place={place} />}
          back={back}
          openEditor={openEditor}
          done={guard.allow}
        />
      )}
      {step === 'source' && <FlowFooter back={back} status={t('sourceContinues')} />}
      {step !== 'source' && step !== 'review' && (
        <FlowFooter back={back} status={step === 'tables' ? selection.summary : status}>
          <NextButton ready={ready} onClick={() => go(steps[at + 1]!)}>
            {t('next')}
          </NextButton>
        </FlowFooter>
      )}
      {showsFile && <FileDrawer job={job} close={() => setShowsFile(false)} openEditor={openEditor} />}
      {guard.dialog}
    </Flow>
  )
}
