import { BracesIcon, ChevronLeftIcon, SearchIcon, SettingsIcon } from 'lucide-react'
import { type KeyboardEvent, useRef } from 'react'
import { Link, useLocation } from 'react-router'

import { PluginIcon } from '../components/Plugins'
import type { Connector, Group } from './list'
import { referencePath } from './path'
import { useText } from './text'

interface Props {
  groups: readonly Group[] | undefined
  open: Connector | undefined
  /** What is searched for. */
  text: string
  onText: (text: string) => void
}

/** The connectors by category. The arrow keys move between them. */
export function ConnectorList({ groups, open, text, onText }: Props) {
  const t = useText()
  const { search } = useLocation()
  const box = useRef<HTMLDivElement>(null)
  const shown = groups?.flatMap(g => g.connectors) ?? []
  const stop = shown.find(c => c.name === open?.name) ?? shown[0]

  const move = (e: KeyboardEvent) => {
    const stops = [...(box.current?.querySelectorAll<HTMLElement>('input, li li a') ?? [])]
    const at = stops.indexOf(document.activeElement as HTMLElement)
    const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 1, End: stops.length - 1 }[e.key]
    if (e.key === 'Enter' && at === 0) stops[1]?.click()
    if (next === undefined || (at === 0 && e.key !== 'ArrowDown')) return
    e.preventDefault()
    stops[next]?.focus()
  }
  return (
    // eslint-disable-next-line jsx-a11y/no-static-element-interactions -- the arrow keys move between the links
    <div className="listing" ref={box} onKeyDown={move}>
      <header>
        <h1>
          <Link className="plain" to={{ pathname: '/manual/options', search }}>
            <ChevronLeftIcon className="i" aria-hidden />
            {t('connectors')}
          </Link>
        </h1>
        <div className="search">
          <SearchIcon className="i" aria-hidden />
          <input className="input" type="search" placeholder={t('searchHint')} aria-label={t('search')} value={text} onChange={e => onText(e.target.value)} data-search />
        </div>
      </header>
      <ul data-rove>
        {groups?.map(({ id, connectors }) => (
          <li key={id}>
            <h2>{t(titles[id] ?? 'others')}</h2>
            <ul>
              {connectors.map(connector => (
                <li key={connector.name}>
                  <Item connector={connector} open={connector.name === open?.name} stop={connector === stop} search={search} />
                </li>
              ))}
            </ul>
          </li>
        ))}
        {groups && !groups.length && <li className="dim none">{t('none')}</li>}
      </ul>
    </div>
  )
}

const titles: Record<string, 'databases' | 'queues' | 'files' | 'searching' | 'services' | 'testing' | 'hosted' | 'transforms' | 'job' | 'missing'> = {
  databases: 'databases',
  queues: 'queues',
  files: 'files',
  search: 'searching',
  services: 'services',
  testing: 'testing',
  hosted: 'hosted',
  transforms: 'transforms',
  job: 'job',
  missing: 'missing',
}

function Item({ connector: { name, supported, plugins, option }, open, stop, search }: { connector: Connector; open: boolean; stop: boolean; search: string }) {
  const t = useText()
  const plugin = option?.plugin ?? plugins[0]
  const [pathname, hash] = referencePath(plugin?.kind ?? 'source', name, option?.key).split('#')
  const kinds = plugins.map(p => p.kind).join()
  return (
    <Link to={{ pathname, search, hash }} className={supported ? undefined : 'off'} aria-current={open || undefined} tabIndex={stop ? 0 : -1}>
      {plugin?.kind === 'env' ? <SettingsIcon className="i" aria-hidden /> : plugin?.kind === 'transform' ? <BracesIcon className="i" aria-hidden /> : <PluginIcon name={name} />}
      <span className="clip" translate="no">
        {name}
      </span>
      {option ? (
        <code className="clip" translate="no">
          {option.key}
        </code>
      ) : (
        <span>{kinds === 'source,sink' ? t('both') : kinds === 'source' ? t('source') : kinds === 'sink' ? t('sink') : ''}</span>
      )}
    </Link>
  )
}
