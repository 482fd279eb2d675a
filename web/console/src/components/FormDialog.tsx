import { type FormEvent, type ReactNode, useEffect, useState } from 'react'

import { useChange } from '../api/change'
import { Dialog } from './Dialog'
import { useText } from './text'

interface Props {
  title: string
  close: () => void
  /** Sends the form. The dialog closes unless it throws or resolves to false. */
  send: () => Promise<unknown>
  /** The text of the button that sends. */
  action: string
  /** Makes it a confirmation: the text of the safe button, which gets the focus. */
  keep?: string
  destructive?: boolean
  /** The form cannot be sent yet. */
  disabled?: boolean
  drawer?: boolean
  broad?: boolean
  /** More buttons. */
  extra?: ReactNode
  children: ReactNode
}

/** A dialog that sends one change, and shows why if that fails. It is open while it is rendered. */
export function FormDialog({ title, close, send, action, keep, destructive, disabled, drawer, broad, extra, children }: Props) {
  const t = useText()
  const { run, busy, error } = useChange()
  const [opener] = useState(() => document.activeElement as HTMLElement | null)
  useEffect(() => () => opener?.focus(), [opener])
  const submit = (e: FormEvent) => {
    e.preventDefault()
    e.stopPropagation()
    void run(async () => (await send()) === false || close())
  }
  return (
    <Dialog title={title} opened close={close} drawer={drawer} broad={broad}>
      <form onSubmit={submit}>
        {children}
        <Refusal error={error} />
        <div className="acts">
          {extra}
          <button type="button" className="btn" onClick={close} data-autofocus={keep ? true : undefined}>
            {keep ?? t('close')}
          </button>
          <button className={destructive ? 'btn destroy' : 'btn primary'} disabled={disabled} aria-disabled={busy}>
            {action}
          </button>
        </div>
      </form>
    </Dialog>
  )
}

/** Why a change was refused. */
export function Refusal({ error }: { error?: string }) {
  return (
    error && (
      <p className="failed refusal" role="alert">
        {error}
      </p>
    )
  )
}
