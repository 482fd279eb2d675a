import { SearchIcon } from 'lucide-react'
import { useState } from 'react'

import type { Plugin } from '../api/client'
import { Choice } from '../components/Choice'
import { Dialog } from '../components/Dialog'
import { type Kind, kinds } from './blocks'
import { BlockIcon } from './BlockIcon'
import { useText } from './text'

interface Props {
  opened: boolean
  close: () => void
  /** The kind that is shown first. */
  first: (typeof kinds)[number]
  plugins: readonly Plugin[]
  add: (kind: Kind, name: string) => void
}

/** Finds a source, a transform or a sink to add. */
export function AddPlugin({ opened, close, ...props }: Props) {
  const t = useText()
  return (
    <Dialog
      title={t('addTitle')}
      opened={opened}
      close={close}
      actions={
        <button type="button" className="btn" onClick={close}>
          {t('close')}
        </button>
      }
    >
      <Choose {...props} />
    </Dialog>
  )
}

function Choose({ first, plugins, add }: Omit<Props, 'opened' | 'close'>) {
  const t = useText()
  const [kind, setKind] = useState(first)
  const [search, setSearch] = useState('')
  const words = search.toLowerCase().split(/\s+/)
  const found = plugins.filter(p => p.kind === kind && p.supported && words.every(word => `${p.name} ${p.summary} ${p.category}`.toLowerCase().includes(word)))
  const byName = found.toSorted((a, b) => Number(b.name.toLowerCase().startsWith(search.toLowerCase())) - Number(a.name.toLowerCase().startsWith(search.toLowerCase())))
  return (
    <>
      <Choice label={t('kind')} value={kind} choose={setKind} options={kinds.map(kind => [kind, t(kind)] as const)} />
      <div className="search">
        <SearchIcon className="i" aria-hidden />
        <input
          className="input"
          type="search"
          data-autofocus
          aria-label={t(kind === 'transform' ? 'searchTransforms' : 'searchPlugins')}
          placeholder={t(kind === 'transform' ? 'searchTransforms' : 'searchPlugins')}
          value={search}
          onChange={e => setSearch(e.target.value)}
          onKeyDown={e => e.key === 'Enter' && byName[0] && add(kind, byName[0].name)}
        />
      </div>
      <ul className="plugins">
        {byName.map(plugin => (
          <li key={plugin.name}>
            <button type="button" onClick={() => add(kind, plugin.name)}>
              <BlockIcon kind={kind} name={plugin.name} />
              <b translate="no">{plugin.name}</b>
              <span className="dim">{plugin.summary}</span>
            </button>
          </li>
        ))}
        {!byName.length && <li className="dim">{t('noPlugin')}</li>}
      </ul>
    </>
  )
}
