import { PlusIcon, XIcon } from 'lucide-react'
import { type ReactNode, useId } from 'react'

import type { PluginOption } from '../api/client'
import type { Path } from './blocks'
import { useEditing } from './editing'
import { Doc, Wrong } from './Labeled'
import { useText } from './text'

/** A frame around the fields of an option that has several. */
export function Frame({ option, path, children }: { option: PluginOption; path: Path; children: ReactNode }) {
  const t = useText()
  const { error } = useEditing()
  const id = useId()
  return (
    <div className="nested" role="group" aria-labelledby={id} data-option={path.join('.')}>
      <span className="name-line">
        <code translate="no" id={id}>
          {option.key}
        </code>
        {option.required && <span className="dim">{t('required')}</span>}
      </span>
      <Wrong error={error(path)} />
      <span className="hint">
        <Doc text={option.doc} />
      </span>
      {children}
    </div>
  )
}

/** The button that adds an item or an entry to a frame. */
export function Add({ label, add }: { label: string; add: () => void }) {
  return (
    <button type="button" className="btn small add" onClick={add}>
      <PlusIcon className="i" aria-hidden />
      {label}
    </button>
  )
}

/** The button that removes an item or an entry from a frame. */
export function Remove({ label, remove }: { label: string; remove: () => void }) {
  return (
    <button type="button" className="btn quiet small icon push" aria-label={label} title={label} onClick={remove}>
      <XIcon className="i" aria-hidden />
    </button>
  )
}
