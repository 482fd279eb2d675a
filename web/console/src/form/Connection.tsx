import { CircleCheckIcon, OctagonXIcon, PlugZapIcon, SearchIcon } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'

import { api, type Connection as Found, Problem } from '../api/client'
import { useFormat } from '../i18n/format'
import { type Draft, fileOf } from '../submit/draft'
import { type Block, nodeAt } from './blocks'
import { useEditing } from './editing'
import { useText } from './text'

/** So long nothing is typed before the system is searched. */
const pause = 400

/** Tries the connection of a source or a sink, and offers the tables, topics or files that are there. */
export function Connection({ draft, block }: { draft: Draft; block: Block }) {
  const t = useText()
  const format = useFormat()
  const [running, setRunning] = useState(false)
  const [found, setFound] = useState<Found>()
  const [failure, setFailure] = useState<{ problem: Problem; text: string }>()
  const [search, setSearch] = useState('')
  const [searchable, setSearchable] = useState(false)
  const request = useRef<AbortController>(undefined)
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined)
  useEffect(
    () => () => {
      clearTimeout(timer.current)
      request.current?.abort()
    },
    [],
  )
  const test = async (search: string) => {
    request.current?.abort()
    const own = (request.current = new AbortController())
    setRunning(true)
    setFailure(undefined)
    try {
      const { data } = await api.POST('/editor/connection', { body: { ...fileOf(draft), kind: block.kind, block: block.index, ...(search && { search }) }, signal: own.signal })
      if (request.current !== own) return
      setFound(data)
      if (!search) setSearchable(!!data?.more)
    } catch (error) {
      if (request.current !== own) return
      setFound(undefined)
      setFailure({ problem: error instanceof Problem ? error : new Problem(0, { detail: String(error) }), text: draft.text })
    }
    setRunning(false)
  }
  const failed = failure?.text === draft.text ? failure.problem : undefined
  return (
    <div className="connection">
      <div className="tested">
        <button type="button" className="btn" onClick={() => {
            setSearch('')
            void test('')
          }}
          aria-disabled={running}
        >
          <PlugZapIcon className="i" aria-hidden />
          {t('test')}
        </button>
        <span role="status" className={found && !running ? 'status finished' : 'dim'}>
          {running ? (
            t('testing')
          ) : found ? (
            <>
              <CircleCheckIcon className="i" aria-hidden />
              <span className="connection-result">{t('connected', { time: format.duration(found.took_ms), system: found.system })}</span>
            </>
          ) : null}
        </span>
      </div>
      {failed && (
        <span className="error" role="alert">
          <OctagonXIcon className="i" aria-hidden />
          <span>{failed.unreachable ? t('unreachable') : failed.message}</span>
        </span>
      )}
      {found?.option && (found.tables.length > 0 || searchable) && (
        <Tables
          found={found}
          option={found.option}
          block={block}
          search={
            searchable
              ? {
                  value: search,
                  change: text => {
                    setSearch(text)
                    clearTimeout(timer.current)
                    timer.current = setTimeout(() => void test(text), pause)
                  },
                }
              : undefined
          }
        />
      )}
    </div>
  )
}

interface TablesProps {
  found: Found
  /** That takes one of them. */
  option: string
  block: Block
  /** undefined: all are there. */
  search?: { value: string; change: (text: string) => void }
}

function Tables({ found, option, block, search }: TablesProps) {
  const t = useText()
  const { set } = useEditing()
  const node = nodeAt(block.body, [option])
  const chosen = node?.kind === 'scalar' ? node.text : undefined
  return (
    <div className="found" role="group" aria-label={t('chooseTable', { option })}>
      <span className="dim">{t.rich('chooseTable', { option: <code translate="no">{option}</code> })}</span>
      {search && (
        <div className="search">
          <SearchIcon className="i" aria-hidden />
          <input className="input" type="search" aria-label={t('searchTables')} placeholder={t('searchTables')} value={search.value} onChange={e => search.change(e.target.value)} />
        </div>
      )}
      <ul>
        {found.tables.map(table => (
          <li key={table}>
            <button type="button" translate="no" aria-pressed={table === chosen} onClick={() => set([option], table)}>
              {table}
            </button>
          </li>
        ))}
        {!found.tables.length && <li className="dim">{t('noTable')}</li>}
      </ul>
    </div>
  )
}
