import { Menu } from '@mantine/core'
import { EllipsisIcon, PencilIcon, PlayIcon, SettingsIcon } from 'lucide-react'
import { Link } from 'react-router'

import type { JobSummary } from '../api/client'
import { editorPath, editPath, savedPath } from '../saved/saved'
import { mayAct, useAccess } from '../shell/access'
import { useActOnJobs } from './bulk/actOnJobs'
import { useText } from './text'

/** What can be done with a job from its row. */
export function JobMenu({ job }: { job: JobSummary }) {
  const t = useText()
  return (
    <Menu position="bottom-end" offset={4} width={200} transitionProps={{ duration: 0 }}>
      <Menu.Target>
        <button className="btn quiet small icon" aria-label={t('moreFor', { job: job.name })}>
          <EllipsisIcon className="i" aria-hidden />
        </button>
      </Menu.Target>
      <Menu.Dropdown>
        <Items job={job} />
      </Menu.Dropdown>
    </Menu>
  )
}

function Items({ job: { name, saved, last } }: { job: JobSummary }) {
  const t = useText()
  const may = mayAct(useAccess().data, 'operator')
  const { act } = useActOnJobs()
  return (
    <>
      {saved && (
        <Menu.Item leftSection={<PlayIcon className="i" aria-hidden />} disabled={!may} onClick={() => act('run', [name])}>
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
          to={last ? `/jobs/${last.job_id}#settings` : savedPath(name)}
          leftSection={<SettingsIcon className="i" aria-hidden />}
        >
          {t('settings')}
        </Menu.Item>
      )}
      {!may && <Menu.Label>{t('needsOperator')}</Menu.Label>}
    </>
  )
}
