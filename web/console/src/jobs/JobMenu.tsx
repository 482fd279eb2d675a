import { Menu } from '@mantine/core'
import { EllipsisIcon, PencilIcon, PlayIcon, SettingsIcon } from 'lucide-react'
import { useState } from 'react'
import { Link } from 'react-router'

import type { JobSummary, SavedDetails } from '../api/client'
import { get } from '../api/queries'
import { useMayOperate, useOutsideGroup } from '../components/group'
import { notifyUntilClosed } from '../components/Notice'
import { BackfillDialog } from '../saved/BackfillDialog'
import { defaultsOf } from '../saved/parameters'
import { RunDialog } from '../saved/RunDialog'
import { actOn, editorPath, editPath, savedPath } from '../saved/saved'
import { useActAtOnce } from './bulk/Outcome'
import { useText } from './text'

/** What can be done with a job from its row. */
export function JobMenu({ job: { name, saved, last } }: { job: JobSummary }) {
  const t = useText()
  const may = useMayOperate(saved?.group)
  const outside = useOutsideGroup(saved?.group)
  const { run, dialog } = useRunNow(name)
  return (
    <>
      <Menu position="bottom-end" offset={4} width={200} transitionProps={{ duration: 0 }}>
        <Menu.Target>
          <button className="btn quiet small icon" aria-label={t('moreFor', { job: name })}>
            <EllipsisIcon className="i" aria-hidden />
          </button>
        </Menu.Target>
        <Menu.Dropdown>
          {saved && !last?.cut_over && (
            <Menu.Item leftSection={<PlayIcon className="i" aria-hidden />} disabled={!may} onClick={() => void run()}>
              {t('runNow')}
            </Menu.Item>
          )}
          <Menu.Item
            component={Link}
            to={saved ? editPath(name) : editorPath(last ?? {})}
            leftSection={<PencilIcon className="i" aria-hidden />}
            disabled={!may}
          >
            {t('editJob')}
          </Menu.Item>
          {saved && (
            <Menu.Item
              component={Link}
              to={`${last ? `/jobs/${last.job_id}` : savedPath(name)}#settings`}
              leftSection={<SettingsIcon className="i" aria-hidden />}
            >
              {t('settings')}
            </Menu.Item>
          )}
          {!may && <Menu.Label>{outside ?? t('needsOperator')}</Menu.Label>}
        </Menu.Dropdown>
      </Menu>
      {dialog}
    </>
  )
}

/** Starts a saved job. If its file has parameters, a dialog asks for them first. */
function useRunNow(name: string) {
  const { act, outcome } = useActAtOnce()
  const [asked, ask] = useState<{ job: SavedDetails; backfill?: boolean }>()
  const close = () => ask(undefined)
  const run = async () => {
    try {
      const job = await get('/saved-jobs/{name}', { params: { path: { name } } })
      if (Object.keys(defaultsOf(job)).length > 0) ask({ job })
      else act('run', [name])
    } catch (failed) {
      notifyUntilClosed((failed as Error).message)
    }
  }
  if (!asked) return { run, dialog: outcome }
  const { job, backfill } = asked
  const dialog = backfill ? (
    <BackfillDialog job={job} close={close} />
  ) : (
    <RunDialog job={job} start={values => actOn(name, 'run', values)} backfill={() => ask({ job, backfill: true })} close={close} />
  )
  return { run, dialog }
}
