import { type FormEvent, useId, useState } from 'react'

import { api, Problem } from '../api/client'
import { Dialog } from '../components/Dialog'
import { Field } from '../components/Field'
import { type Role, roles } from '../shell/access'
import type { Link } from './LinkNote'
import { OperatorReach } from './OperatorReach'
import { useText } from './text'

interface Props {
  opened: boolean
  close: () => void
  done: (link: Link) => void
}

export function AddUser({ opened, close, done }: Props) {
  const t = useText()
  return (
    <Dialog title={t('addUser')} opened={opened} close={close}>
      <Form close={close} done={done} />
    </Dialog>
  )
}

function Form({ close, done }: Omit<Props, 'opened'>) {
  const t = useText()
  const id = useId()
  const [name, setName] = useState('')
  const [role, setRole] = useState<Role>('viewer')
  const [error, setError] = useState<string>()
  const [busy, setBusy] = useState(false)
  const submit = async (e: FormEvent) => {
    e.preventDefault()
    const user = name.trim()
    if (!user) return setError(t('enterName'))
    setBusy(true)
    try {
      const { data } = await api.POST('/users', { body: { name: user, role } })
      if (data) done({ user, path: data.path, expires: data.expires_ms })
      close()
    } catch (failed) {
      setError((failed as Problem).message)
      setBusy(false)
    }
  }
  return (
    <form onSubmit={e => void submit(e)} noValidate>
      <Field
        label={t('username')}
        autoComplete="off"
        autoCapitalize="none"
        spellCheck={false}
        translate="no"
        data-autofocus
        value={name}
        onChange={e => {
          setName(e.target.value)
          setError(undefined)
        }}
        error={error}
      />
      <div className="field">
        <label htmlFor={id}>{t('role')}</label>
        <select className="input" id={id} translate="no" value={role} onChange={e => setRole(e.target.value as Role)}>
          {roles.map(role => (
            <option key={role}>{role}</option>
          ))}
        </select>
      </div>
      {role === 'operator' && <OperatorReach />}
      <p className="dim">{t('addHint')}</p>
      <div className="acts">
        <button type="button" className="btn" onClick={close}>
          {t('close')}
        </button>
        <button className="btn primary" disabled={busy}>
          {t('addUser')}
        </button>
      </div>
    </form>
  )
}
