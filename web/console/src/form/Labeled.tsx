import { OctagonXIcon } from 'lucide-react'
import { Fragment, type ReactNode, useId } from 'react'

import type { PluginOption } from '../api/client'
import type { Path } from './blocks'
import { useText } from './text'

interface Props {
  option: PluginOption
  path: Path
  error?: string
  /** Beside the name of the option. */
  action?: ReactNode
  /** In place of the option's description. */
  hint?: ReactNode
  children: (control: { id: string; 'aria-invalid': boolean; 'aria-required'?: boolean; 'aria-describedby': string }) => ReactNode
}

/** An option with its name, its description and what is wrong with its value. */
export function Labeled({ option, path, error, action, hint, children }: Props) {
  const t = useText()
  const id = useId()
  return (
    <div className="field" data-option={path.join('.')}>
      <span className="name-line">
        <label htmlFor={id}>
          <code translate="no">{option.key}</code>
        </label>
        {option.required && <span className="dim">{t('required')}</span>}
        {action}
      </span>
      {children({ id, 'aria-invalid': !!error, 'aria-required': option.required || undefined, 'aria-describedby': `${id}-about` })}
      <span id={`${id}-about`} className="option-about">
        <Wrong error={error} />
        <span className="hint">{hint ?? <Doc text={option.doc} />}</span>
      </span>
    </div>
  )
}

/** What is wrong with a value. */
export function Wrong({ error }: { error?: string }) {
  if (!error) return null
  return (
    <span className="error">
      <OctagonXIcon className="i" aria-hidden />
      <span>{error}</span>
    </span>
  )
}

/** The description of an option. Names of options are in backticks. */
export function Doc({ text }: { text: string }) {
  return text.split('`').map((part, i) => (i % 2 ? <code key={i}>{part}</code> : <Fragment key={i}>{part}</Fragment>))
}
