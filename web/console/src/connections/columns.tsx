import './connections.css'

import { Menu } from '@mantine/core'
import { EllipsisIcon, PencilIcon, Trash2Icon } from 'lucide-react'
import { useMemo } from 'react'
import { Link } from 'react-router'

import { useChange } from '../api/change'
import { api, type ConnectionView } from '../api/client'
import { Refusal } from '../components/FormDialog'
import { GroupName } from '../components/GroupName'
import { notify } from '../components/Notice'
import { PluginIcon } from '../components/Plugins'
import { RoleButton } from '../components/RoleButton'
import { Status } from '../components/Status'
import type { Column } from '../components/Table'
import { Time } from '../components/Time'
import { useFormat } from '../i18n/format'
import { mayAct, useAccess } from '../shell/access'
import { statusOf } from './status'
import { productOf, shortAddress, systemOf } from './systems'
import { useText } from './text'
import { jobPath } from './UsedBy'

/** Opens the dialog for a connection. */
type Ask = (asked: { edit: ConnectionView } | { remove: string }) => void

const states = { failing: 'failed', recovering: 'waiting', connected: 'finished' } as const

/** The columns of the list of connections. */
export function useColumns(ask: Ask): Column<ConnectionView>[] {
  const t = useText()
  return useMemo(
    () => [
      {
        id: 'status',
        title: t('status'),
        cell: c => <Status state={states[statusOf(c)]}>{t(statusOf(c))}</Status>,
      },
      {
        id: 'name',
        title: t('name'),
        cell: c => (
          <>
            <Name connection={c} ask={ask} /> <GroupName group={c.group} />
          </>
        ),
      },
      {
        id: 'system',
        title: t('system'),
        className: 'wide',
        cell: c => (
          <span className="route" translate="no">
            <PluginIcon name={c.plugin} />
            {productOf(systemOf(c))}
          </span>
        ),
      },
      {
        id: 'address',
        title: t('label_address'),
        className: 'wide2',
        cell: c => <code className="dim refusal">{shortAddress(c.address)}</code>,
      },
      { id: 'used', title: t('usedBy'), className: 'wide', cell: c => <Jobs names={c.used_by} /> },
      { id: 'tested', title: t('tested'), className: 'wide dim nowrap', cell: c => <Time ms={c.tested_ms} /> },
      {
        id: 'actions',
        title: t('actions'),
        untitled: true,
        className: 'right',
        cell: c => <Actions connection={c} ask={ask} />,
      },
    ],
    [t, ask],
  )
}

function Name({ connection, ask }: { connection: ConnectionView; ask: Ask }) {
  const mayEdit = mayAct(useAccess().data, 'admin')
  if (!mayEdit) return <b translate="no">{connection.name}</b>
  return (
    <button type="button" className="connection-name" translate="no" onClick={() => ask({ edit: connection })}>
      {connection.name}
    </button>
  )
}

function Jobs({ names: [first, ...others] }: { names: readonly string[] }) {
  const t = useText()
  if (!first) return <span className="faint">{t('noJobs')}</span>
  return (
    <>
      <Link className="plain connection-user" to={jobPath(first)} translate="no">
        {first}
      </Link>{' '}
      {others.length > 0 && (
        <span className="dim nowrap" title={others.join(', ')}>
          {t('andMore', { count: others.length })}
        </span>
      )}
    </>
  )
}

function Actions({ connection, ask }: { connection: ConnectionView; ask: Ask }) {
  const t = useText()
  const format = useFormat()
  const mayEdit = mayAct(useAccess().data, 'admin')
  const { name } = connection
  const inUse = connection.used_by.length > 0
  const { run, error } = useChange()
  const test = async () => {
    notify(t('testing'))
    const results = (await api.POST('/connections/{name}/test', { params: { path: { name } } })).data?.results ?? []
    const failed = results.filter(result => result.error).map(result => result.node)
    if (failed.length === 0) notify(t('works', { name }))
    else if (failed.length === results.length) notify(t('worksNowhere', { name }))
    else notify(t('worksPartly', { name, nodes: format.list(failed) }))
  }
  return (
    <>
      <span className="connection-actions">
        <RoleButton needs="operator" group={connection.group} className="small" label={t('testOf', { name })} onClick={() => void run(test)}>
          {t('test')}
        </RoleButton>
        <Menu position="bottom-end" offset={4} width={220} transitionProps={{ duration: 0 }}>
          <Menu.Target>
            <button type="button" className="btn quiet small icon" aria-label={t('moreOf', { name })}>
              <EllipsisIcon className="i" aria-hidden />
            </button>
          </Menu.Target>
          <Menu.Dropdown>
            {!mayEdit && <Menu.Label>{t('needsAdmin')}</Menu.Label>}
            <Menu.Item disabled={!mayEdit} leftSection={<PencilIcon className="i" aria-hidden />} onClick={() => ask({ edit: connection })}>
              {t('edit')}
            </Menu.Item>
            <Menu.Item disabled={!mayEdit || inUse} leftSection={<Trash2Icon className="i" aria-hidden />} onClick={() => ask({ remove: name })}>
              {t(inUse ? 'inUse' : 'remove')}
            </Menu.Item>
          </Menu.Dropdown>
        </Menu>
      </span>
      <Refusal error={error} />
    </>
  )
}
