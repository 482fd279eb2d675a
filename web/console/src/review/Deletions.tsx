import './review.css'

import { RotateCcwIcon, TriangleAlertIcon, XIcon } from 'lucide-react'
import type { ReactNode } from 'react'

import { FormDialog } from '../components/FormDialog'
import { Effect, useFirst } from './parts'
import { toggled } from './plan'
import { useText } from './text'

/** Data in a target that is deleted only if the user asks for it. */
export interface Deletion {
  id: string
  title: ReactNode
  ifKept: string
  ifDeleted: string
  /** Keeping the data needs attention. */
  warns?: boolean
}

interface Props {
  deletions: readonly Deletion[]
  /** The name of the system that has the data, if that is certain. */
  target?: string
  chosen: readonly string[]
  choose: (ids: string[]) => void
}

/** The deletions of a plan, each with its own checkbox. */
export function Deletions({ deletions, target, chosen, choose }: Props) {
  const t = useText()
  const [shown, more] = useFirst(deletions)
  if (!deletions.length) return null
  const toggle = (id: string) => choose(toggled(chosen, id))
  return (
    <section className="section deletions">
      <header>
        <h2>{target ? t('deleteDataIn', { target }) : t('deleteData')}</h2>
        <span className="dim">{t('optional')}</span>
      </header>
      <ul>
        {shown.map(deletion => (
          <li key={deletion.id}>
            <label>
              <input type="checkbox" checked={chosen.includes(deletion.id)} onChange={() => toggle(deletion.id)} />
              <span>
                <b>{deletion.title}</b> <Consequence deletion={deletion} chosen={chosen.includes(deletion.id)} />
              </span>
            </label>
          </li>
        ))}
      </ul>
      {more && <p className="pager">{more}</p>}
    </section>
  )
}

function Consequence({ deletion, chosen }: { deletion: Deletion; chosen: boolean }) {
  if (chosen) {
    return (
      <span className="failed">
        <XIcon className="i" aria-hidden />
        {deletion.ifDeleted}
      </span>
    )
  }
  return (
    <span className={deletion.warns ? 'waiting' : 'dim'}>
      {deletion.warns && <TriangleAlertIcon className="i" aria-hidden />}
      {deletion.ifKept}
    </span>
  )
}

interface ConfirmProps {
  /** What is deleted. */
  losses: readonly ReactNode[]
  send: () => Promise<unknown>
  close: () => void
}

/** Asks before a change deletes data. */
export function ConfirmDeletions({ losses, send, close }: ConfirmProps) {
  const t = useText()
  return (
    <FormDialog title={t('confirmTitle')} close={close} send={send} action={t('confirm')} keep={t('keepData')} destructive>
      <ul className="effects">
        {losses.map((loss, i) => (
          <Effect key={i} icon={XIcon}>
            {loss}
          </Effect>
        ))}
        <Effect icon={RotateCcwIcon}>{t('irreversible')}</Effect>
      </ul>
    </FormDialog>
  )
}

/** Says in a footer whether data is deleted. */
export function DeletesData({ deletes }: { deletes: boolean }) {
  const t = useText()
  return deletes ? <span className="failed">{t('dataDeleted')}</span> : t('noDataDeleted')
}
