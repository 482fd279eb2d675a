import './newjob.css'

import { useState } from 'react'

import type { CatalogTable } from '../api/client'
import { Bones } from '../job/Bones'
import { useText } from './text'

interface Props {
  /** Undefined while they load. */
  tables?: readonly CatalogTable[]
  more?: boolean
  chosen: readonly string[]
  choose: (names: string[]) => void
}

/** A list of tables with checkboxes. Select all applies to those that the search finds. */
export function TablePicker({ tables, more, chosen, choose }: Props) {
  const t = useText()
  const [search, setSearch] = useState('')
  if (!tables) return <Bones lines={4} />
  if (!tables.length) return <p>{t('noTables')}</p>
  const selected = new Set(chosen)
  const found = tables.filter(table => table.name.toLowerCase().includes(search.toLowerCase()))
  const keyed = found.filter(table => !table.keyless).map(table => table.name)
  const set = (names: string[], on: boolean) => choose(on ? [...new Set([...chosen, ...names])] : chosen.filter(name => !names.includes(name)))
  return (
    <div className="table-picker">
      <div className="list-bar">
        <label className="check">
          <input type="checkbox" checked={keyed.length > 0 && keyed.every(name => selected.has(name))} onChange={e => set(keyed, e.target.checked)} />
          {t('selectAll')}
        </label>
        <span className="dim">{t('chosen', { chosen: chosen.length, all: tables.length })}</span>
        <input className="input auto push" type="search" aria-label={t('search')} placeholder={t('search')} value={search} onChange={e => setSearch(e.target.value)} />
      </div>
      {keyed.length < found.length && <p className="waiting">{t('keylessHint')}</p>}
      {more && <p className="waiting">{t('more')}</p>}
      <ul>
        {found.map(({ name, primary_key, keyless }) => (
          <li key={name}>
            <label className="check" translate="no">
              <input type="checkbox" checked={selected.has(name)} onChange={e => set([name], e.target.checked)} />
              {name}
            </label>
            {keyless ? <span className="waiting">{t('keyless')}</span> : <code title={t('key')}>{primary_key?.join(', ')}</code>}
          </li>
        ))}
      </ul>
    </div>
  )
}
