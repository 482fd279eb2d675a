import { useQueryClient } from '@tanstack/react-query'
import { CheckIcon, LinkIcon, PlayIcon, SquareIcon, StarIcon, Table2Icon } from 'lucide-react'
import { useState } from 'react'

import { keyOf } from '../api/queries'
import { Choice } from '../components/Choice'
import { useCopy } from '../components/Command'
import { hashOf } from './link'
import type { Dialect } from './prefix'
import { SaveQuery } from './SaveQuery'
import { useText } from './text'
import { titleOf } from './tokens'

interface Props {
  text: string
  dialect: Dialect
  setDialect: (dialect: Dialect) => void
  running: boolean
  run: () => void
  cancel: () => void
  sideOpen: boolean
  toggleSide: () => void
}

const dialects = [
  ['postgres', 'PostgreSQL'],
  ['sqlite', 'SQLite'],
] as const

/** The title of the query, and what can be done with it. */
export function AskBar({ text, dialect, setDialect, running, run, cancel, sideOpen, toggleSide }: Props) {
  const t = useText()
  const client = useQueryClient()
  const [copied, copy] = useCopy(`${location.origin}/console/sql${hashOf(text)}`)
  const [saving, setSaving] = useState(false)
  const [saved, setSaved] = useState('') // the text that was saved last
  const done = () => {
    setSaved(text)
    void client.invalidateQueries({ queryKey: keyOf('/sql/queries') })
  }
  const LinkState = copied ? CheckIcon : LinkIcon
  return (
    <div className="ask-bar">
      <h2 className="clip">{titleOf(text) || t('untitled')}</h2>
      <Choice label={t('dialect')} options={dialects} value={dialect} choose={setDialect} />
      <button className="btn quiet side-toggle" aria-expanded={sideOpen} onClick={toggleSide}>
        <Table2Icon className="i" aria-hidden />
        <span>{t('tables')}</span>
      </button>
      <button className="btn quiet copy-link" onClick={copy}>
        <LinkState className="i" aria-hidden />
        <span>{copied ? t('copied') : t('copyLink')}</span>
      </button>
      <button className="btn quiet save" onClick={() => setSaving(true)}>
        {saved === text ? <CheckIcon className="i finished" aria-hidden /> : <StarIcon className="i" aria-hidden />}
        <span>{saved === text ? t('saved') : t('save')}</span>
      </button>
      {/* One button, so that it keeps the focus. */}
      <button className={running ? 'btn' : 'btn primary'} onClick={running ? cancel : run}>
        {running ? <SquareIcon className="i" aria-hidden /> : <PlayIcon className="i" aria-hidden />}
        <span>{running ? t('cancel') : t('run')}</span>
        {!running && <kbd>Ctrl ⏎</kbd>}
      </button>
      <SaveQuery sql={text} opened={saving} close={() => setSaving(false)} done={done} />
    </div>
  )
}
