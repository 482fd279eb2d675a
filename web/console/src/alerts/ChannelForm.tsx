import { SendIcon } from 'lucide-react'
import { useState } from 'react'

import { useChange } from '../api/change'
import { type AlertChannel, api } from '../api/client'
import { Field } from '../components/Field'
import { FormDialog, Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { Select } from '../components/Select'
import { Tiles } from '../components/Tiles'
import { type ChannelKind, channelKinds } from './kinds'
import { Remove } from './Remove'
import { useText } from './text'

interface Props {
  /** Without a name, the channel is new. */
  stored: AlertChannel
  /** The names of all channels. */
  taken: readonly string[]
  close: () => void
}

const kinds = Object.keys(channelKinds) as ChannelKind[]

/** Creates, changes or deletes a channel. */
export function ChannelForm({ stored, taken, close }: Props) {
  const t = useText()
  const [channel, setChannel] = useState(stored)
  const [removing, setRemoving] = useState(false)
  const test = useChange()
  const { name, kind, settings } = channel
  const { fields, example } = channelKinds[kind as ChannelKind]
  const set = (key: string, value: string) => setChannel({ ...channel, settings: { ...settings, [key]: value } })
  const exists = !stored.name && taken.includes(name)
  const sendTest = () => api.POST('/alerts/test', { body: channel }).then(() => notify(t('testSent')))
  if (removing) return <Remove of="channels" name={name} close={close} />
  return (
    <FormDialog
      broad
      title={stored.name ? t('editOf', { name }) : t('addChannel')}
      close={close}
      send={async () => !exists && (await api.POST('/alerts/channels', { body: channel }))}
      action={t('saveChannel')}
      extra={
        <>
          <button type="button" className="btn first-act" onClick={() => void test.run(sendTest)}>
            <SendIcon className="i" aria-hidden />
            {t('sendTest')}
          </button>
          {stored.name && (
            <button type="button" className="btn danger" onClick={() => setRemoving(true)}>
              {t('removeAsk')}
            </button>
          )}
        </>
      }
    >
      {!stored.name && (
        <>
          <Tiles
            label={t('kind')}
            columns={3}
            options={kinds.map(value => ({ value, text: t(value), icon: channelKinds[value].icon }))}
            value={kind}
            choose={chosen => setChannel({ name, kind: chosen, settings: { language: settings.language } })}
          />
          <Field
            label={t('name')}
            required
            data-autofocus
            autoComplete="off"
            value={name}
            error={exists && t('nameTaken')}
            onChange={e => setChannel({ ...channel, name: e.target.value })}
          />
        </>
      )}
      {fields.map(key => {
        const secret = key === 'secret' || key === 'password'
        return (
          <Field
            key={key}
            label={t(key)}
            hint={key === 'url' && t('urlHint')}
            placeholder={key === 'url' ? example : undefined}
            type={secret ? 'password' : 'text'}
            autoComplete={secret ? 'new-password' : 'off'}
            required={!secret && key !== 'user'}
            value={settings[key] ?? ''}
            onChange={e => set(key, e.target.value)}
          />
        )
      })}
      <div className="field-row">
        {kind === 'email' && (
          <Select
            label={t('security')}
            value={settings.security ?? 'starttls'}
            choose={chosen => set('security', chosen)}
            options={Object.entries({ starttls: 'STARTTLS (587)', tls: 'TLS (465)', none: t('unencrypted') })}
          />
        )}
        <Select
          label={t('language')}
          value={settings.language ?? ''}
          choose={chosen => set('language', chosen)}
          options={Object.entries({ '': 'English', zh: '中文' })}
        />
      </div>
      <Refusal error={test.error} />
    </FormDialog>
  )
}
