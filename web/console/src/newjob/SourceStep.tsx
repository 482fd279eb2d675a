import { PlusIcon, SearchIcon } from 'lucide-react'
import { type ReactNode, useState } from 'react'

import type { ConnectionView } from '../api/client'
import { useGet } from '../api/queries'
import { Failure } from '../components/Blank'
import { FlowBody } from '../components/Flow'
import { PluginIcon } from '../components/Plugins'
import { ConnectionForm } from '../connections/ConnectionForm'
import { productOf, shortAddress, systemOf } from '../connections/systems'
import { Bones } from '../job/Bones'
import { useText } from './text'

interface Props {
  chosen: string
  choose: (connection: string) => void
  /** Only the editor can change the source. */
  locked?: boolean
  /** The field for an upload. Edit job has none. */
  upload?: ReactNode
  /** The user has asked for an upload, so that field comes first. */
  uploadFirst?: boolean
}

/** The connections to read from. Choosing one finishes the step. */
export function SourceStep({ chosen, choose, locked, upload, uploadFirst }: Props) {
  const t = useText()
  const { data: connections, error, refetch } = useGet('/connections')
  const [search, setSearch] = useState('')
  const [adding, setAdding] = useState(false)
  const offered = connections?.filter(({ name }) => !locked || name === chosen)
  const found = offered?.filter(({ name, address }) => `${name} ${address}`.toLowerCase().includes(search.toLowerCase()))
  const or = <div className="wizard-or">{t('or')}</div>
  return (
    <FlowBody title={t('title_source')} lead={upload ? t('lead_source') : t(locked ? 'onlyInFile' : 'lead_otherSource')}>
      {upload && uploadFirst && (
        <>
          {upload}
          {or}
        </>
      )}
      <div className="filters">
        <div className="search">
          <SearchIcon className="i" aria-hidden />
          <input
            className="input"
            type="search"
            aria-label={t('searchConnections')}
            placeholder={t('searchConnections')}
            value={search}
            onChange={e => setSearch(e.target.value)}
          />
        </div>
        {!locked && (
          <button className="btn push" onClick={() => setAdding(true)}>
            <PlusIcon className="i" aria-hidden />
            <span>{t('addConnection')}</span>
          </button>
        )}
      </div>
      {error && <Failure title={t('connectionsFailed')} error={error} retry={() => void refetch()} />}
      {!found && !error && <Bones lines={3} />}
      {found?.length === 0 && <p className="dim">{t(search ? 'noMatch' : 'noConnections')}</p>}
      {!!found?.length && (
        <div className="choices">
          {found.map(connection => (
            <Card key={connection.name} connection={connection} current={connection.name === chosen} choose={choose} />
          ))}
        </div>
      )}
      {upload && !uploadFirst && (
        <>
          {or}
          {upload}
        </>
      )}
      {adding && <ConnectionForm close={() => setAdding(false)} saved={choose} />}
    </FlowBody>
  )
}

function Card({ connection, current, choose }: { connection: ConnectionView; current: boolean; choose: (name: string) => void }) {
  const t = useText()
  const { name, plugin, address, problem } = connection
  const system = `${productOf(systemOf(connection))} · ${shortAddress(address)}`
  return (
    <button className="choice source-card" aria-current={current || undefined} onClick={() => choose(name)}>
      <span className="source-icon">
        <PluginIcon name={plugin} />
      </span>
      <span>
        <b translate="no">{name}</b>{' '}
        {problem ? <span className="failed">{t('failing', { problem })}</span> : <span translate="no">{system}</span>}
      </span>
    </button>
  )
}
