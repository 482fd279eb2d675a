import { useQueryClient } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import { Link, Navigate, useSearchParams } from 'react-router'

import { api, Problem } from '../api/client'
import { keyOf, useGet } from '../api/queries'
import { Command } from '../components/Command'
import { Field } from '../components/Field'
import { useFormat } from '../i18n/format'
import { LanguageSwitch } from '../shell/Preferences'
import { ownName } from './clusterName'
import { Frame } from './Frame'
import { strength } from './password'
import { Reach } from './Reach'
import { Strength } from './Strength'
import { useText } from './text'

/** The first visit, through a one-time link. The first one creates the admin, then shows who can open the console; others let a user set a password. */
export function Component() {
  const t = useText()
  const format = useFormat()
  const client = useQueryClient()
  const [query] = useSearchParams()
  const token = query.get('token') ?? ''
  const link = useGet('/setup', { params: { query: { token } } })
  const [form, setForm] = useState({ name: 'admin', password: '', again: '' })
  const [wrong, setWrong] = useState<{ name?: string; password?: string; again?: string }>({})
  const [busy, setBusy] = useState(false)
  const [done, setDone] = useState(false)

  const invited = link.data?.user
  if (done) return invited ? <Navigate to="/overview" replace /> : <Reach />
  if (link.error && !link.error.unreachable) return <Expired invited={token.includes('.')} />
  if (!link.data) return <Frame title={t('signIn')}>{null}</Frame>
  const name = invited ?? form.name.trim()

  const change = (field: keyof typeof form) => (e: { target: { value: string } }) => {
    setForm({ ...form, [field]: e.target.value })
    setWrong({ ...wrong, [field]: undefined })
  }
  const submit = async (e: FormEvent<HTMLFormElement>) => {
    e.preventDefault()
    const fields = e.currentTarget.elements
    const found = {
      name: name ? undefined : t('enterName'),
      password: form.password ? undefined : t('enterPassword'),
      again: form.again === form.password ? undefined : t('mismatch'),
    }
    const bad = found.name ? 'name' : strength(form.password, name).is !== 'strong' ? 'password' : found.again && 'again'
    setWrong(found)
    if (bad) {
      ;(fields.namedItem(bad) as HTMLInputElement).focus()
      return
    }
    setBusy(true)
    try {
      const { data } = await api.POST('/setup', { body: { token, name, password: form.password } })
      client.setQueryData(keyOf('/access'), data)
      setDone(true)
    } catch (failed) {
      setWrong({ password: (failed as Problem).message })
    } finally {
      setBusy(false)
    }
  }
  const cluster = ownName(link.data.cluster) ?? 'Seikan'
  return (
    <Frame title={t(invited ? 'welcome' : 'setUp', { cluster })} ownLanguage>
      <form className="login-box" onSubmit={e => void submit(e)} noValidate>
        <h1>{t.rich(invited ? 'welcome' : 'setUp', { cluster: <span translate="no">{cluster}</span> })}</h1>
        <p className="dim">
          {invited ? t.rich('setPassword', { user: <b translate="no">{invited}</b> }) : t('firstAdmin', { time: format.time(link.data.expires_ms) })}
        </p>
        <div className="field">
          <span className="label" id="language">
            {t('language')}
          </span>
          <LanguageSwitch long labelledBy="language" />
        </div>
        {invited ? (
          <input type="hidden" name="name" autoComplete="username" value={invited} />
        ) : (
          <Field label={t('username')} name="name" autoComplete="username" translate="no" value={form.name} onChange={change('name')} error={wrong.name} />
        )}
        <Field
          label={t('password')}
          name="password"
          type="password"
          autoComplete="new-password"
          autoFocus
          value={form.password}
          onChange={change('password')}
          error={wrong.password}
          hint={<Strength password={form.password} user={name} />}
        />
        <Field label={t('repeat')} name="again" type="password" autoComplete="new-password" value={form.again} onChange={change('again')} error={wrong.again} />
        <button className="btn primary" disabled={busy}>
          {t(invited ? 'savePassword' : 'createAdmin')}
        </button>
      </form>
    </Frame>
  )
}

function Expired({ invited }: { invited: boolean }) {
  const t = useText()
  return (
    <Frame title={t('linkExpired')} wide>
      <section className="login-box reach">
        <h1>{t('linkExpired')}</h1>
        <p className="dim">{t(invited ? 'inviteExpiredHint' : 'linkExpiredHint')}</p>
        {!invited && <Command text="seikan user" />}
        <p className="dim">{t.rich('haveAccount', { signIn: <Link to="/login">{t('signIn')}</Link> })}</p>
      </section>
    </Frame>
  )
}
