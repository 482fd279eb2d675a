import './review.css'

import { CheckIcon } from 'lucide-react'
import { useState } from 'react'

import { api } from '../api/client'
import { type Answer, useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { Command } from '../components/Command'
import { FormDialog } from '../components/FormDialog'
import { RoleButton } from '../components/RoleButton'
import { Status } from '../components/Status'
import { type Column, Table } from '../components/Table'
import { Page } from '../shell/Page'
import { useText } from './text'

type Cleanup = Answer<'/cleanups'>[number]

const states = { waiting: 'canceled', retrying: 'waiting', stopped: 'failed' } as const

/** What has yet to be deleted or released after jobs were changed or deleted. */
export function Component() {
  const t = useText()
  const { data, error, refetch } = useGet('/cleanups', undefined, { every: 5000 })
  const [dismissed, dismiss] = useState<Cleanup>()
  const columns: Column<Cleanup>[] = [
    { id: 'name', title: t('toDelete'), cell: cleanup => <Subject cleanup={cleanup} /> },
    { id: 'job', title: t('job'), cell: ({ job }) => <span translate="no">{job}</span> },
    { id: 'status', title: t('status'), className: 'nowrap', cell: cleanup => <CleanupStatus cleanup={cleanup} /> },
    {
      id: 'actions',
      title: t('actions'),
      untitled: true,
      className: 'right',
      cell: cleanup => (
        <RoleButton needs="operator" className="small" label={t('dismissOf', { name: cleanup.name })} onClick={() => dismiss(cleanup)}>
          {t('dismissAsk')}
        </RoleButton>
      ),
    },
  ]
  return (
    <Page title={t('cleanups')} above={[{ title: t('jobs'), to: '/jobs' }]}>
      <div className="head">
        <div>
          <h1>{t('cleanups')}</h1>
          <p className="dim">{t('cleanupsHint')}</p>
        </div>
      </div>
      {error && <Failure title={t('cleanupsFailed')} error={error} retry={() => void refetch()} />}
      {(data || !error) && (
        <Table
          label={t('cleanups')}
          className="holds"
          columns={columns}
          rows={data}
          id={cleanup => cleanup.id}
          empty={<Empty title={t('noCleanups')} icon={CheckIcon} />}
        />
      )}
      {dismissed && <Dismiss cleanup={dismissed} close={() => dismiss(undefined)} />}
    </Page>
  )
}

function Subject({ cleanup: { name, problem, statement } }: { cleanup: Cleanup }) {
  return (
    <>
      {name}
      <span className="subline dim">{problem}</span>
      {statement && <Command text={statement} />}
    </>
  )
}

function CleanupStatus({ cleanup }: { cleanup: Cleanup }) {
  const t = useText()
  const status = cleanup.status as keyof typeof states
  return <Status state={states[status]}>{t(`cleanup_${status}`)}</Status>
}

function Dismiss({ cleanup, close }: { cleanup: Cleanup; close: () => void }) {
  const t = useText()
  const send = () => api.DELETE('/cleanups/{cleanup}', { params: { path: { cleanup: cleanup.id } } })
  return (
    <FormDialog title={t('dismissTitle')} close={close} send={send} action={t('dismiss')} keep={t('keepCleanup')}>
      <p className="refusal">{t('dismissEffect', { name: cleanup.name })}</p>
      {cleanup.kind === 'replication_slot' && <p className="waiting">{t('slotFillsDisk')}</p>}
      {cleanup.statement && <Command text={cleanup.statement} />}
    </FormDialog>
  )
}
