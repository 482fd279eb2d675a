import './connections.css'

import { CableIcon, OctagonXIcon, PlusIcon } from 'lucide-react'
import { useState } from 'react'

import { api, type ConnectionView, type SavedJob } from '../api/client'
import { get, useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { useFilters } from '../components/filters'
import { FormDialog } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { useFormat } from '../i18n/format'
import type { Repair } from '../incidents/incident'
import IncidentRow from '../incidents/IncidentRow'
import { keyOf } from '../incidents/key'
import RepairDialogs from '../incidents/RepairDialogs'
import { mayAct, useAccess } from '../shell/access'
import { Page } from '../shell/Page'
import { useColumns } from './columns'
import { ConnectionForm } from './ConnectionForm'
import { ConnectionList } from './ConnectionList'
import { statusOf } from './status'
import { useText } from './text'

type Asked = { add: true } | { edit: ConnectionView } | { remove: string } | { repair: Repair }

/** How many incidents, and how many failed tests, get a note above the list. */
const maxNotes = 3

/** Whether a job has not succeeded since a failure that is not known to be that of another connection. */
function mayHaveFailedAt(connection: string, { health, last_status: status }: SavedJob) {
  const failed = !!health?.failing_since_ms || status === 'FAILED'
  return failed && (health?.cause?.connection ?? connection) === connection
}

export function Component() {
  const t = useText()
  const { data, error, refetch } = useGet('/connections', undefined, { every: 5000 })
  const [asked, setAsked] = useState<Asked>()
  const columns = useColumns(setAsked)
  const [{ edit }, change] = useFilters(['edit'])
  const isAdmin = mayAct(useAccess().data, 'admin')
  const linked = data?.find(c => c.name === edit)
  const [followed, setFollowed] = useState(false)
  if (linked && isAdmin && !followed) {
    setFollowed(true)
    setAsked({ edit: linked })
  }
  const close = () => {
    setAsked(undefined)
    if (edit) change({ edit: '' })
  }
  const saved = async (name: string) => {
    const users = data?.find(c => c.name === name)?.used_by ?? []
    const failed = (await get('/saved-jobs')).filter(job => users.includes(job.name) && mayHaveFailedAt(name, job))
    await refetch() // otherwise a form that is opened next may begin with the former values
    notify(t('saved', { name }))
    setAsked(failed.some(job => !job.paused) ? { repair: { jobs: failed.map(job => job.name) } } : undefined)
  }
  const failing = data?.filter(c => statusOf(c) === 'failing') ?? []
  const incidents = (data ?? []).flatMap(c => c.incidents ?? []).sort((a, b) => (b.same_cause?.length ?? 0) - (a.same_cause?.length ?? 0))
  const failedTests = failing.filter(c => c.problem)
  const count = data?.length ?? 0
  const headline = failing.length ? t('headlineFailing', { count, failing: failing.length }) : t('headline', { count })
  const isEmpty = data?.length === 0
  const add = (
    <RoleButton needs="admin" className="primary" icon={PlusIcon} onClick={() => setAsked({ add: true })}>
      {t('add')}
    </RoleButton>
  )
  return (
    <Page title={t('title')}>
      <div className="head">
        <div>
          <h1>{count ? headline : t('title')}</h1>
          {!isEmpty && <p>{t('hint')}</p>}
        </div>
        {!isEmpty && add}
      </div>
      {error && !data && <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />}
      {isEmpty && (
        <div className="connections-none">
          <Empty title={t('none')} icon={CableIcon}>
            <p>{t('noneHint')}</p>
            {add}
          </Empty>
        </div>
      )}
      {(data ? !isEmpty : !error) && (
        <div className="connection-fields">
          {incidents.length > 0 && (
            <ul className="needs connection-incidents" aria-label={t('incidents')}>
              {incidents
                .slice(0, maxNotes)
                .map(
                  issue => issue.incident && <IncidentRow key={keyOf(issue)} issue={issue} incident={issue.incident} repair={repair => setAsked({ repair })} />,
                )}
            </ul>
          )}
          {failedTests.slice(0, maxNotes).map(c => (
            <FailingNote key={c.name} connection={c} edit={() => setAsked({ edit: c })} />
          ))}
          <ConnectionList connections={data} columns={columns} />
        </div>
      )}
      {asked && 'add' in asked && <ConnectionForm close={close} saved={saved} />}
      {asked && 'edit' in asked && <ConnectionForm stored={asked.edit} close={close} saved={saved} />}
      {asked && 'remove' in asked && (
        <FormDialog
          title={t('removeTitle', { name: asked.remove })}
          close={close}
          send={() => api.DELETE('/connections/{name}', { params: { path: { name: asked.remove } } })}
          action={t('removeAction')}
          keep={t('keep')}
          destructive
        >
          <p>{t('removeEffect')}</p>
        </FormDialog>
      )}
      {asked && 'repair' in asked && <RepairDialogs repair={asked.repair} close={close} />}
    </Page>
  )
}

function FailingNote({ connection, edit }: { connection: ConnectionView; edit: () => void }) {
  const t = useText()
  const format = useFormat()
  return (
    <div className="note failed connection-failing">
      <OctagonXIcon className="i" aria-hidden />
      <div>
        <b className="strong">{t('failedTest', { name: connection.name, time: format.time(connection.tested_ms) })}</b>
        <p className="refusal">{connection.problem}</p>
      </div>
      <RoleButton needs="admin" onClick={edit}>
        {t('edit')}
      </RoleButton>
    </div>
  )
}
