import {
  BookmarkIcon,
  CalendarClockIcon,
  CircleSlashIcon,
  CopyIcon,
  PauseIcon,
  PencilIcon,
  PlayIcon,
  RotateCcwIcon,
  Trash2Icon,
} from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { useNavigate } from 'react-router'

import type { JobDetails, SavedDetails } from '../api/client'
import { useGet } from '../api/queries'
import { useMayOperate, useOutsideGroup } from '../components/group'
import { RoleButton } from '../components/RoleButton'
import { ActionDialog, type Asked } from '../job/actions/ActionDialog'
import { MoreMenu } from '../job/actions/MoreMenu'
import { BackfillDialog } from './BackfillDialog'
import { defaultsOf, type Values } from './parameters'
import { usePause } from './pause'
import { RemoveJob } from './RemoveJob'
import { RunDialog } from './RunDialog'
import { actOn, editPath, savedPath } from './saved'
import { StartOver } from './StartOver'
import { useText } from './text'

const DuplicateJob = lazy(() => import('../newjob/DuplicateJob'))

const ended = ['', 'FAILED', 'FINISHED', 'CANCELED', 'SAVEPOINT_DONE']

/** Whether the latest run has finished with a cutover; undefined while that is unknown. */
function useIsCutOver(job: SavedDetails, shown?: JobDetails): boolean | undefined {
  const id = job.last_job_id ?? ''
  const isShown = shown?.job_id === id
  const enabled = !isShown && job.last_status === 'FINISHED' && job.job_mode === 'STREAMING'
  const latest = useGet('/jobs/{job}', { params: { path: { job: id } } }, { enabled })
  if (!enabled) return isShown && !!shown.cut_over
  return latest.isPending ? undefined : !!latest.data?.cut_over
}

/** The buttons and the menu of a saved job. shown is the run on the page, if the job has one. */
export function SavedActions({ job, shown }: { job: SavedDetails; shown?: JobDetails }) {
  const t = useText()
  const navigate = useNavigate()
  const may = useMayOperate(job.group)
  const outside = useOutsideGroup(job.group)
  const pause = usePause(job)
  const [dialog, open] = useState<'run' | 'backfill' | 'duplicate' | 'startOver' | 'remove'>()
  const [asked, ask] = useState<Asked>()
  const close = () => open(undefined)
  const continuous = job.trigger === 'continuous'
  const streaming = job.job_mode === 'STREAMING'
  const cutOver = useIsCutOver(job, shown)
  const canStart = cutOver === false && ended.includes(job.last_status ?? '') && !(continuous && job.paused)
  const hasParameters = Object.keys(defaultsOf(job)).length > 0
  const can = (action: string) => !!shown?.actions.includes(action)
  const start = async (parameters?: Values) => {
    await actOn(job.name, 'run', parameters)
    await navigate(savedPath(job.name))
  }
  const startText = hasParameters ? 'runAsk' : 'run'
  const pauseText = pause.asks ? 'pauseAsk' : 'pause'
  return (
    <div className="row">
      {canStart && (
        <RoleButton needs="operator" icon={PlayIcon} onClick={() => (hasParameters ? open('run') : void pause.run(start))}>
          {t(continuous && job.last_job_id ? 'resume' : startText)}
        </RoleButton>
      )}
      {job.trigger !== 'manual' && cutOver === false && (
        <RoleButton needs="operator" icon={job.paused ? PlayIcon : PauseIcon} onClick={pause.toggle}>
          {t(job.paused ? 'resume' : pauseText)}
        </RoleButton>
      )}
      <RoleButton needs="operator" icon={PencilIcon} onClick={() => void navigate(editPath(job.name))}>
        {t('edit')}
      </RoleButton>
      <MoreMenu
        name={job.name}
        shown={shown}
        batchRun={streaming ? undefined : shown?.job_id}
        first={[
          !streaming && { text: t('backfillAsk'), icon: CalendarClockIcon, act: () => open('backfill') },
          { text: t('duplicateAsk'), icon: CopyIcon, act: () => open('duplicate') },
        ]}
        last={[
          streaming && !!job.last_job_id && { text: t('startOverAsk'), icon: RotateCcwIcon, act: () => open('startOver') },
          can('savepoint') && !continuous && { text: t('stopAsk'), icon: BookmarkIcon, act: () => ask({ action: 'savepoint' }) },
          can('cancel') && { text: t('cancelRunAsk'), icon: CircleSlashIcon, act: () => ask({ action: 'cancel' }) },
          { text: t('deleteAsk'), icon: Trash2Icon, act: () => open('remove') },
        ]}
      />
      {!may && <span className="dim">{outside ?? t('needsOperator')}</span>}
      {pause.dialog}
      {dialog === 'run' && <RunDialog job={job} start={start} backfill={() => open('backfill')} close={close} />}
      {dialog === 'backfill' && <BackfillDialog job={job} close={close} />}
      <Suspense>{dialog === 'duplicate' && <DuplicateJob original={job.name} close={close} />}</Suspense>
      {dialog === 'startOver' && <StartOver name={job.name} cutOver={cutOver} close={close} />}
      {dialog === 'remove' && <RemoveJob job={job} close={close} />}
      {shown && <ActionDialog job={shown} asked={asked} close={() => ask(undefined)} isSaved />}
    </div>
  )
}
