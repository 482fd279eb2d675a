import { CableIcon, PlusIcon } from 'lucide-react'
import { useMemo, useState } from 'react'

import { useChange } from '../api/change'
import { api, type ConnectionView } from '../api/client'
import { get, useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { FormDialog, Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { Status } from '../components/Status'
import { type Column, Table } from '../components/Table'
import { Time } from '../components/Time'
import { actOn } from '../saved/saved'
import { Page } from '../shell/Page'
import { ConnectionForm } from './ConnectionForm'
import { useText } from './text'

type Asked = { add: true } | { edit: ConnectionView } | { remove: string } | { rerun: string[] }

export function Component() {
  const t = useText()
  const { data, error, refetch } = useGet('/connections', undefined, { every: 5000 })
  const [asked, setAsked] = useState<Asked>()
  const columns = useColumns(setAsked)
  const close = () => setAsked(undefined)
  const saved = async (name: string) => {
    const users = data?.find(c => c.name === name)?.used_by ?? []
    const rerun = (await get('/saved-jobs')).filter(job => users.includes(job.name) && job.last_status === 'FAILED' && !job.paused).map(job => job.name)
    notify(t('saved', { name }))
    setAsked(rerun.length ? { rerun } : undefined)
  }
  return (
    <Page title={t('title')}>
      <div className="head">
        <div>
          <h1>{data?.length ? t('headline', { count: data.length }) : t('title')}</h1>
          <p>{t.rich('hint', { code: <code translate="no">{`connection = "${data?.[0]?.name ?? 'name'}"`}</code> })}</p>
        </div>
        <RoleButton needs="admin" className="primary" icon={PlusIcon} onClick={() => setAsked({ add: true })}>
          {t('add')}
        </RoleButton>
      </div>
      {error && !data ? (
        <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />
      ) : (
        <Table
          label={t('title')}
          columns={columns}
          rows={data}
          id={c => c.name}
          empty={
            <Empty title={t('none')} icon={CableIcon}>
              <p>{t('noneHint')}</p>
            </Empty>
          }
        />
      )}
      {asked && ('add' in asked || 'edit' in asked) && <ConnectionForm stored={'edit' in asked ? asked.edit : undefined} close={close} saved={saved} />}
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
      {asked && 'rerun' in asked && (
        <FormDialog title={t('rerunTitle', { count: asked.rerun.length })} close={close} send={() => Promise.all(asked.rerun.map(job => actOn(job, 'run')))} action={t('rerun')}>
          <p>{t('rerunHint')}</p>
          <p translate="no">{asked.rerun.join(', ')}</p>
        </FormDialog>
      )}
    </Page>
  )
}

function useColumns(ask: (asked: Asked) => void): Column<ConnectionView>[] {
  const t = useText()
  return useMemo(
    () => [
      { id: 'status', title: t('status'), cell: c => <Status state={c.problem ? 'failed' : 'finished'}>{t(c.problem ? 'failing' : 'connected')}</Status> },
      {
        id: 'name',
        title: t('name'),
        cell: c => (
          <>
            <b translate="no">{c.name}</b>
            <span className="subline failed">{c.problem}</span>
          </>
        ),
      },
      { id: 'type', title: t('type'), className: 'wide dim', cell: c => c.plugin },
      { id: 'address', title: t('address'), className: 'wide dim', cell: c => <code className="refusal">{c.address}</code> },
      { id: 'used', title: t('usedBy'), className: 'wide nowrap', cell: c => <span title={c.used_by.join(', ')}>{c.used_by.length ? t('jobs', { count: c.used_by.length }) : '–'}</span> },
      { id: 'tested', title: t('tested'), className: 'wide2 dim nowrap', cell: c => <Time ms={c.tested_ms} /> },
      { id: 'actions', title: t('actions'), untitled: true, className: 'right nowrap', cell: c => <Actions connection={c} ask={ask} /> },
    ],
    [t, ask],
  )
}

function Actions({ connection, ask }: { connection: ConnectionView; ask: (asked: Asked) => void }) {
  const t = useText()
  const { name } = connection
  const { run, error } = useChange()
  const test = async () => {
    notify(t('testing'))
    const failed = (await api.POST('/connections/{name}/test', { params: { path: { name } } })).data?.results.find(result => result.error)
    notify(failed ? t('notReached', { node: failed.node }) : t('works', { name }))
  }
  return (
    <>
      {!connection.used_by.length && (
        <RoleButton needs="admin" className="small quiet" label={t('removeOf', { name })} onClick={() => ask({ remove: name })}>
          {t('remove')}
        </RoleButton>
      )}{' '}
      <RoleButton needs="operator" className="small" label={t('testOf', { name })} onClick={() => void run(test)}>
        {t('test')}
      </RoleButton>{' '}
      <RoleButton needs="admin" className="small" label={t('editOf', { name })} onClick={() => ask({ edit: connection })}>
        {t('edit')}
      </RoleButton>
      <Refusal error={error} />
    </>
  )
}
