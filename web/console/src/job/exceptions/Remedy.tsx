import { skipToken, useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { useNavigate } from 'react-router'

import { useChange } from '../../api/change'
import { api, type Diagnosis, type Guided, type JobDetails, type SavedDetails } from '../../api/client'
import { Refusal } from '../../components/FormDialog'
import { useMayOperate } from '../../components/group'
import { RoleButton } from '../../components/RoleButton'
import { draftOf } from '../../newjob/draft'
import { propose } from '../../review/paths'
import { editorPath, editPath, useSaved } from '../../saved/saved'
import type { Role } from '../../shell/access'
import { Bones } from '../Bones'
import { useText } from '../text'

/** The button that leads to the fix of a failure. Nothing changes before the user confirms it there. */
export function Remedy({ job, diagnosis: { action, side, cause } }: { job: JobDetails; diagnosis: Diagnosis }) {
  const t = useText()
  const saved = useSaved(job.saved_as).data
  if (job.saved_as && !saved) return <Bones lines={1} />
  // A run that has failed before it was planned does not know its systems.
  const connections = cause?.connection ? [cause.connection] : connectionsOf(job.sources?.length ? job : (saved ?? job), side)
  if (action === 'edit_connection' && connections.length > 0) {
    return (
      <div className="row">
        {connections.map(name => (
          <Open key={name} needs="admin" to={`/connections?edit=${encodeURIComponent(name)}`}>
            {t('editConnection', { name })}
          </Open>
        ))}
      </div>
    )
  }
  if (action === 'review_schema') return <Open to={`/jobs/${job.job_id}/schema`}>{t('schemaWaits', { count: 1 })}</Open>
  const isEdited = saved?.last_job_id === job.job_id && (saved.last_version ?? saved.version) < saved.version
  if (isEdited) return <p>{t('editedSince', { version: saved.version })}</p>
  if (action === 'allow_rejected') return <AllowRejected job={job} saved={saved} />
  if (!saved) return <Open to={editorPath(job)}>{t('openEditor')}</Open>
  if (action === 'edit_tables') return <Open to={editPath(saved.name, { step: 'tables' })}>{t('editTables')}</Open>
  // That step checks both the source and the target.
  return <Open to={editPath(saved.name, { step: 'target' })}>{t(action === 'edit_target' ? 'checkTarget' : 'checkJob')}</Open>
}

/** The saved connections on one side of a job, or on both if the side is unknown. */
function connectionsOf({ sources, targets }: JobDetails | SavedDetails, side?: string): string[] {
  const systems = [side === 'sink' ? [] : sources, side === 'source' ? [] : targets].flat()
  return [...new Set(systems.flatMap(system => system?.connection ?? []))]
}

function Open({ to, needs = 'operator', children }: { to: string; needs?: Role; children: ReactNode }) {
  const navigate = useNavigate()
  return (
    <RoleButton needs={needs} className="primary" onClick={() => void navigate(to)}>
      {children}
    </RoleButton>
  )
}

const fileOf = ({ text, format, name }: SavedDetails) => ({ text, format, saved: name })

/** The first limit of rejected rows that is offered. A job that has exceeded its own is offered ten times as many. */
const firstLimit = 100

function AllowRejected({ job, saved }: { job: JobDetails; saved?: SavedDetails }) {
  const t = useText()
  const navigate = useNavigate()
  const may = useMayOperate()
  const { run, error } = useChange()
  const { data: reopened, isLoading } = useQuery({
    queryKey: ['choices', saved?.name, saved?.text],
    queryFn: saved && may ? async () => (await api.POST('/editor/choices', { body: fileOf(saved) })).data : skipToken,
  })
  if (!may) return <p>{t('askOperator')}</p>
  if (isLoading) return <Bones lines={2} />
  const choices = reopened?.locked?.includes('max_rejected') ? undefined : reopened?.job
  if (!saved || !choices) {
    return (
      <>
        <p>{t.rich('fixRowInFile', { option: <code translate="no">dirty.max-count</code> })}</p>
        <Open to={editorPath(job)}>{t('openEditor')}</Open>
      </>
    )
  }
  const limit = Math.max(firstLimit, 10 * (choices.max_rejected ?? 0))
  const review = async (changed: Guided) => {
    const { text, format } = await draftOf(changed, fileOf(saved))
    const effect = t('allowsRejected', { limit, before: choices.max_rejected ?? 0 })
    await navigate(propose({ name: saved.name, version: saved.version, file: { text, format }, effect, requireReady: true }))
  }
  return (
    <>
      <p>{t('fixRow')}</p>
      <button type="button" className="btn primary" onClick={() => void run(() => review({ ...choices, max_rejected: limit }))}>
        {t('allowRejected', { count: limit })}
      </button>
      <Refusal error={error} />
    </>
  )
}
