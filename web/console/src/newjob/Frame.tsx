import './newjob.css'

import { FileCodeIcon, LockIcon } from 'lucide-react'
import type { ReactNode } from 'react'
import { Link } from 'react-router'

import type { Guided } from '../api/client'
import { Empty } from '../components/Blank'
import { Stepper } from '../components/Flow'
import { mayAct, useAccess } from '../shell/access'
import { stepLink, type StepName, triggerKind } from './steps'
import { useText } from './text'

/** Shows the wizard to operators, and to others why they cannot use it. */
export function ForOperators({ children }: { children: ReactNode }) {
  const t = useText()
  if (mayAct(useAccess().data, 'operator')) return children
  return (
    <Empty title={t('needsOperator')} icon={LockIcon} page>
      <Link className="btn" to="/jobs">
        {t('backToJobs')}
      </Link>
    </Empty>
  )
}

interface StepsProps {
  steps: readonly StepName[]
  current: StepName
  reachable: readonly StepName[]
  job: Guided
  /** The kind of trigger, once it has been chosen. */
  trigger?: string
  /** The name of an uploaded file, which has columns instead of tables. */
  upload?: string
}

/** The wizard's stepper. */
export function Steps({ steps, current, reachable, job, trigger, upload }: StepsProps) {
  const t = useText()
  const choices: Partial<Record<StepName, string>> = {
    source: upload ?? job.source,
    tables: job.tables.length > 0 ? String(job.tables.length) : undefined,
    target: job.target,
    trigger: trigger && t(`trigger_${triggerKind(trigger)}`),
  }
  const shown = steps.map(step => ({
    title: t(upload && step === 'tables' ? 'columns' : step),
    current: step === current,
    to: reachable.includes(step) ? stepLink(step) : undefined,
    choice: choices[step],
  }))
  return <Stepper steps={shown} />
}

/** The button beside the stepper that leads to the job file. */
export function FileButton({ onClick, children }: { onClick: () => void; children: string }) {
  return (
    <button className="btn quiet" onClick={onClick}>
      <FileCodeIcon className="i" aria-hidden />
      <span>{children}</span>
    </button>
  )
}

/** The primary button of a step. It stays focusable while it is disabled. */
export function NextButton({ ready, onClick, children }: { ready: boolean; onClick: () => void; children: ReactNode }) {
  return (
    <button className="btn primary" aria-disabled={!ready} onClick={ready ? onClick : undefined}>
      {children}
    </button>
  )
}
