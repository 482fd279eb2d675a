import { PlayIcon } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { useNavigate } from 'react-router'

import { useChange } from '../api/change'
import { api, type Guided, type JobFile } from '../api/client'
import { Field } from '../components/Field'
import { FlowBody, FlowFooter } from '../components/Flow'
import { FormDialog, Refusal } from '../components/FormDialog'
import { Bones } from '../job/Bones'
import { Code } from '../job/code/Code'
import { actOn, savedPath } from '../saved/saved'
import type { Trigger } from '../saved/Trigger'
import { useCaptureChecks } from './captureChecks'
import type { Drafted } from './draft'
import { Effects } from './Effects'
import { Problems, useProblems } from './Findings'
import { NextButton } from './Frame'
import { useStatus } from './status'
import { isReady } from './targets'
import { useText } from './text'

interface Props {
  job: Guided
  rename: (name: string) => void
  /** Without one, the job runs once and is not saved. */
  trigger?: Trigger
  drafted: Drafted
  summary: ReactNode
  back: ReactNode
  openEditor: (file: JobFile) => void
  /** Called once the job is saved or submitted. */
  done: () => void
}

/** What a new job will do, and the buttons that save it. */
export function ReviewStep({ job, rename, trigger, drafted, summary, back, openEditor, done }: Props) {
  const t = useText()
  const { file, readiness } = drafted
  const { run, busy, error } = useChange()
  const [confirming, setConfirming] = useState<{ start: boolean }>()
  const create = useCreate(job.name, file?.text ?? '', trigger, done)
  const outcomes = [...useCaptureChecks(readiness, job.source), ...useProblems(drafted, job.target)]
  const status = useStatus('review', job, drafted)
  const deleted = [...new Set(readiness?.targets.flatMap(target => target.deletes ?? []))]
  const ready = isReady(readiness, job.target) && !!job.name.trim() && !busy
  const ask = (start: boolean) => {
    rename(job.name) // once the job is saved, another name would be proposed
    if (deleted.length > 0) setConfirming({ start })
    else void run(() => create(start))
  }
  return (
    <>
      <FlowBody title={t('title_review')} lead={t('lead_review')}>
        <div className="wizard-review">
          <div>
            <Field label={t('name')} required value={job.name} onChange={e => rename(e.target.value)} />
            <Problems outcomes={outcomes.filter(outcome => outcome.level === 'failed')} drafted={drafted} />
            {readiness?.planned && <h2>{t('whenStarted')}</h2>}
            {readiness?.planned && <Effects job={job} readiness={readiness} keptRows={file?.kept_rows} />}
            {summary}
          </div>
          <div className="panel wizard-file">
            <header>
              <h2>{t('file')}</h2>
              <button className="btn small" aria-disabled={!file} onClick={() => file && openEditor(file)}>
                {t('openEditor')}
              </button>
            </header>
            {file && <Code text={file.text} format={file.format} label={t('file')} />}
            {!file && !drafted.error && <Bones lines={12} />}
          </div>
        </div>
      </FlowBody>
      <FlowFooter back={back} status={error ? <Refusal error={error} /> : status}>
        {trigger && (
          <button className="btn" aria-disabled={!ready} onClick={() => ready && ask(false)}>
            {t('saveOnly')}
          </button>
        )}
        <NextButton ready={ready} onClick={() => ask(true)}>
          <PlayIcon className="i" aria-hidden />
          <span>{t(trigger ? 'start' : 'runOnce')}</span>
        </NextButton>
      </FlowFooter>
      {confirming && (
        <FormDialog
          title={t('confirmTitle', { target: job.target })}
          close={() => setConfirming(undefined)}
          send={() => create(confirming.start)}
          action={t('confirm')}
          keep={t('keepData')}
          destructive
        >
          <p>{t('deletes', { targets: deleted.join(', ') })}</p>
          <p>{t('noUndo')}</p>
        </FormDialog>
      )}
    </>
  )
}

/** Returns what saves or submits a job, and opens its page. */
function useCreate(name: string, text: string, trigger: Trigger | undefined, done: () => void) {
  const navigate = useNavigate()
  // If the start fails, the next attempt saves over this version.
  const [saved, setSaved] = useState<{ name: string; version: number }>()
  const create = async (start: boolean): Promise<string> => {
    if (!trigger) {
      const { data: submitted } = await api.POST('/jobs', { body: { text, format: 'hocon' } })
      return `/jobs/${submitted?.job_id}#report`
    }
    const version = saved?.name === name ? saved.version : 0
    const body = { name, text, if_version: version, apply: 'later', require_ready: true, ...trigger }
    const { data } = await api.POST('/saved-jobs', { body })
    setSaved(data)
    const savedName = data?.name ?? name
    if (!start) return savedPath(savedName)
    const started = await actOn(savedName, 'run')
    return started?.last_job_id ? `/jobs/${started.last_job_id}#report` : savedPath(savedName)
  }
  return async (start: boolean) => {
    const path = await create(start)
    done()
    await navigate(path)
  }
}
