import { PlusIcon } from 'lucide-react'
import { useState } from 'react'

import type { Plugin } from '../api/client'
import { AddPlugin } from './AddPlugin'
import { BlockIcon } from './BlockIcon'
import type { Block, Kind } from './blocks'
import type { Spotted } from './problems'
import { useText } from './text'

interface Props {
  blocks: readonly Block[]
  current: Block
  plugins: readonly Plugin[]
  /** Errors, not warnings. */
  wrong: readonly Spotted[]
  choose: (block: Pick<Block, 'kind' | 'index'>) => void
  add: (kind: Kind, name: string) => void
}

/** The parts of a job, from the source to the sink, to choose one and to add others. */
export function Blocks({ blocks, current, plugins, wrong, choose, add }: Props) {
  const t = useText()
  const [adding, setAdding] = useState(false)
  const missing = blocks.every(b => b.kind !== 'source') ? 'source' : blocks.every(b => b.kind !== 'sink') ? 'sink' : 'transform'
  const job = { kind: 'env', index: 0, name: t('job') } as const
  return (
    <nav className="blocks" aria-label={t('blocks')}>
      {[job, ...blocks.filter(b => b.kind !== 'env')].map(({ kind, index, name }) => (
        <button
          key={`${kind} ${index}`}
          type="button"
          className={wrong.some(p => p.kind === kind && p.index === index) ? 'btn small wrong' : 'btn small'}
          aria-current={kind === current.kind && index === current.index ? 'true' : undefined}
          onClick={() => choose({ kind, index })}
          title={kind === 'env' ? undefined : t(kind)}
        >
          <BlockIcon kind={kind} name={name} />
          <span translate={kind === 'env' ? undefined : 'no'}>{name || '–'}</span>
          {kind !== 'env' && blocks.some(b => b.name === name && b.kind !== kind) && <span className="dim">{t(kind)}</span>}
        </button>
      ))}
      <button type="button" className="btn small quiet" onClick={() => setAdding(true)}>
        <PlusIcon className="i" aria-hidden />
        {t('add')}
      </button>
      <AddPlugin
        opened={adding}
        close={() => setAdding(false)}
        first={missing}
        plugins={plugins}
        add={(kind, name) => {
          setAdding(false)
          add(kind, name)
        }}
      />
    </nav>
  )
}
