import { RotateCcwIcon, TriangleAlertIcon, XIcon } from 'lucide-react'
import { useState } from 'react'

import { Dialog } from '../components/Dialog'
import { Lines } from '../job/actions/ActionDialog'
import type { Edited } from './submit'
import { useText } from './text'

interface Props {
  edited: Edited
  decide: (resume: boolean) => void
  cancel: () => void
}

/** Offers to resume the job that was edited, and says what is lost if it starts over instead. */
export function Resume({ edited: { job, resuming }, decide, cancel }: Props) {
  const t = useText()
  const [startOver, setStartOver] = useState(false)
  const back = (
    <button className="btn" onClick={cancel}>
      {t('back')}
    </button>
  )
  if (resuming && !startOver) {
    return (
      <Dialog
        key="resume"
        title={t('resumeTitle', { job: job.job_name })}
        opened
        close={cancel}
        actions={
          <>
            {back}
            <button className="btn" onClick={() => setStartOver(true)}>
              {t('startOverAsk')}
            </button>
            <button className="btn primary" onClick={() => decide(true)} data-autofocus>
              {t('resume')}
            </button>
          </>
        }
      >
        <Lines effect={resuming} />
        <p>{t('resumeText')}</p>
      </Dialog>
    )
  }
  const runs = job.state === 'running' || job.state === 'waiting'
  const captures = job.source_plugins.some(name => /-CDC$/i.test(name))
  const lines = [
    [XIcon, 'failed', t('positionLost')],
    [XIcon, 'failed', captures && t('deletesLost')],
    [TriangleAlertIcon, 'waiting', t('writtenAgain')],
    [XIcon, 'failed', resuming && job.source_plugins.some(name => /^Postgres-CDC$/i.test(name)) && t('slotLost')],
    [RotateCcwIcon, 'dim', runs && t('stillRuns')],
  ] as const
  return (
    <Dialog
      key="start over"
      title={t('startOverTitle', { job: job.job_name })}
      opened
      close={cancel}
      actions={
        <>
          {back}
          <button className="btn destroy" onClick={() => decide(false)}>
            {t('startOver')}
          </button>
        </>
      }
    >
      <ul className="effects">
        {lines.map(
          ([Icon, color, text]) =>
            text && (
              <li key={text}>
                <Icon className={`i ${color}`} aria-hidden />
                <span>{text}</span>
              </li>
            ),
        )}
      </ul>
    </Dialog>
  )
}
