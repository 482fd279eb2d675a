import { useState } from 'react'
import { Link, useNavigate } from 'react-router'

import type { Guided, JobFile, Reopened, SavedDetails } from '../api/client'
import { Flow, FlowBody, FlowFooter } from '../components/Flow'
import { Bones } from '../job/Bones'
import { ReviewChanges } from '../review/ReviewChanges'
import { ViewDiff } from '../review/ViewDiff'
import { editorPath, savedPath } from '../saved/saved'
import { sameTrigger, type Trigger, triggerOf } from '../saved/triggers'
import { edit, type Format } from '../submit/draft'
import { countChanges } from './changes'
import { CustomParts } from './CustomParts'
import { draftOf, useDrafted } from './draft'
import { SaveTrigger } from './EditTrigger'
import { Problems, useProblems } from './Findings'
import { FileButton, NextButton, Steps } from './Frame'
import { useLeaveGuard } from './leaving'
import { RateField } from './RateField'
import { SourceStep } from './SourceStep'
import { useStatus } from './status'
import { allSteps, stepLink, useStep } from './steps'
import { useSystem } from './system'
import { useCatalog, useChosenTables } from './tables/catalog'
import { withPickedUp } from './tables/newTables'
import { TablesStep } from './tables/TablesStep'
import { isReady } from './targets'
import { TargetStep } from './TargetStep'
import { useText } from './text'
import { TriggerChecks, TriggerStep } from './TriggerStep'

interface Props {
  saved: SavedDetails
  reopened: Reopened
  /** The choices of the saved version. */
  original: Guided
}

/** The edited choices, and how they differ from the saved ones. */
function useEdit({ saved, original }: Props) {
  const t = useText()
  const savedTrigger = triggerOf(saved)
  const [job, setChoices] = useState(original)
  const [trigger, setTrigger] = useState<Trigger>(savedTrigger)
  const change = (part: Partial<Guided>) => setChoices(before => ({ ...before, ...part }))
  const settings = sameTrigger(trigger, savedTrigger) ? undefined : trigger
  const catalog = useCatalog(original.source).data
  const changed = countChanges(withPickedUp(job, catalog), withPickedUp(original, catalog))
  const changedSettings = changed.settings + (settings ? 1 : 0)
  const sentences = [
    changed.tables > 0 && t('tablesChanged', { count: changed.tables }),
    changedSettings > 0 && t('settingsChanged', { count: changedSettings }),
    saved.last_status === 'RUNNING' ? t('keepsRunning', { version: saved.last_version ?? saved.version }) : t('notSaved'),
  ]
  const unsaved = changed.tables + changedSettings > 0
  const onlyTrigger = unsaved && changed.tables + changed.settings === 0
  const summary = unsaved ? sentences.filter(Boolean).join(' ') : t('noChanges')
  return { job, change, trigger, setTrigger, settings, unsaved, onlyTrigger, summary }
}

/** The wizard for a saved job. Every step is reachable, and the last one reviews the changes. */
export function EditJob(props: Props) {
  const { saved, reopened } = props
  const { name, version } = saved
  const t = useText()
  const navigate = useNavigate()
  const { job, change, trigger, setTrigger, settings, unsaved, onlyTrigger, summary } = useEdit(props)
  const step = useStep(allSteps, 'tables')
  const [invalidRate, setInvalidRate] = useState(false)
  const guard = useLeaveGuard(unsaved)
  const base: JobFile = { text: saved.text, format: saved.format, saved: name }
  const source = useSystem(job.source)
  const tables = useChosenTables(job)
  const drafted = useDrafted(job, base, step !== 'source' && step !== 'tables')
  const problems = useProblems(drafted, job.target)
  const status = useStatus(step, job, drafted)
  const locked = reopened.locked ?? []

  const openEditor = async () => {
    const file = unsaved ? await draftOf(job, base).catch(() => undefined) : base
    if (!file) return navigate(editorPath({ saved_as: name })) // the choices cannot come along, so the guard asks
    edit({ text: file.text, format: file.format as Format, variables: {}, saved: { name, version } })
    if (!settings) guard.allow() // a trigger is not in the file
    await navigate('/submit')
  }
  const chooseSource = (connection: string) => {
    if (connection !== job.source) change({ source: connection, tables: [], columns: undefined })
    void navigate(stepLink('tables'))
  }
  const isChecked = step === 'target' || step === 'trigger'
  const blocked = isChecked ? !isReady(drafted.readiness, job.target) : !tables.ready
  const obstacle = isChecked ? status : tables.summary
  const file = step === 'review' && drafted.file ? { text: drafted.file.text, format: drafted.file.format } : undefined
  const header = (
    <>
      <Steps steps={allSteps} current={step} reachable={allSteps} job={job} trigger={trigger.trigger ?? 'manual'} />
      <div className="row">
        {file && <ViewDiff name={name} version={version} file={file} />}
        <FileButton onClick={() => void openEditor()}>{t('editFile')}</FileButton>
      </div>
    </>
  )
  const discard = (
    <Link className="btn" to={savedPath(name)} onClick={guard.allow}>
      {t(unsaved ? 'discard' : 'backToJob')}
    </Link>
  )
  const layouts = { source: undefined, tables: 'shaping', target: undefined, trigger: undefined, review: 'planning' } as const
  const notContinuous = saved.job_mode === 'STREAMING' ? undefined : t('notStreaming')
  const setRetries = locked.includes('retries') ? undefined : (retries?: number) => change({ retries })
  const rate = <RateField job={job} change={change} setInvalid={setInvalidRate} locked={locked.includes('rate_limit')} />
  const savesTrigger = onlyTrigger && !invalidRate
  const backToTables = () => void navigate(stepLink('tables'))
  return (
    <Flow layout={layouts[step]} header={header}>
      {step !== 'review' && <CustomParts parts={reopened.custom ?? []} file={base} openEditor={() => void openEditor()} />}
      {step === 'source' && <SourceStep chosen={job.source} choose={chooseSource} locked={locked.includes('source')} />}
      {step === 'tables' && <TablesStep job={job} change={change} reopened={reopened} base={base} />}
      {step === 'target' && <TargetStep job={job} change={change} source={source} drafted={drafted} locked={locked} />}
      {step === 'trigger' && (
        <TriggerStep {...{ trigger, notContinuous, setRetries, rate }} change={setTrigger} retries={job.retries} savedAs={name}>
          <TriggerChecks job={job} drafted={drafted} />
        </TriggerStep>
      )}
      {step === 'review' && !file && (
        <FlowBody title={t('reviewChanges')}>{drafted.error ? <Problems outcomes={problems} drafted={drafted} /> : <Bones lines={6} />}</FlowBody>
      )}
      {file && <ReviewChanges {...{ name, version, file, settings }} requireReady back={backToTables} done={guard.allow} />}
      {!file && savesTrigger && <SaveTrigger name={name} changed={settings} back={discard} done={guard.allow} />}
      {!file && !savesTrigger && (
        <FlowFooter back={discard} status={blocked ? obstacle : summary}>
          <NextButton ready={unsaved && !blocked && !invalidRate && step !== 'review'} onClick={() => void navigate(stepLink('review'))}>
            {t('reviewChanges')}
          </NextButton>
        </FlowFooter>
      )}
      {guard.dialog}
    </Flow>
  )
}
