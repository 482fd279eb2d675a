import './connections.css'

import { type ChangeEvent, type ReactNode, useState } from 'react'

import { Choice } from '../components/Choice'
import { Field } from '../components/Field'
import { Select } from '../components/Select'
import type { Draft } from './OptionField'
import { useText } from './text'
import { pasted, type Server, serverOf, servers, type ServerSystem, sqlitePrefix, tlsModes, tlsOf, urlOf, withTLS } from './url'

interface Props {
  system: string
  draft: Draft
  /** The fields for the user and the password. */
  login: ReactNode
}

const isServer = (system: string): system is ServerSystem => system in servers

/** The address and the login of a database: as host, port and name, or as a URL if those cannot express it. */
export function DatabaseFields({ system, draft, login }: Props) {
  const t = useText()
  const url = draft.typed.url ?? draft.stored?.address ?? ''
  const blank = isServer(system) ? { system, host: '', port: '', database: '', parameters: [] } : undefined
  const fieldsOf = (text: string) => (text ? serverOf(text) : blank)
  // The fields have a state of their own, because what is half typed may not be a valid URL. Undefined: the URL is shown.
  const [server, setServer] = useState(() => fieldsOf(url))
  const [unusual, setUnusual] = useState(false)

  const paste = (text: string) => {
    const options = pasted(text)
    draft.type(options)
    setServer(serverOf(options.url))
  }
  const typeURL = ({ target, nativeEvent }: ChangeEvent<HTMLInputElement>) => {
    setUnusual(false)
    if ((nativeEvent as InputEvent).inputType === 'insertFromPaste') paste(target.value)
    else draft.type({ url: target.value })
  }
  const show = (view: 'fields' | 'url') => {
    if (view === 'url') return setServer(undefined)
    if (server) return
    if (!url) return setServer(blank)
    setUnusual(!serverOf(pasted(url).url))
    paste(url)
  }
  const change = (next: Server) => {
    if (next.host.includes('://') && serverOf(pasted(next.host).url)) return paste(next.host)
    setServer(next)
    draft.type({ url: urlOf(next) })
  }

  if (system === 'SQLite') {
    return (
      <Field
        label={t('file')}
        hint={t('fileHint')}
        placeholder="/data/shop.db"
        required
        spellCheck={false}
        value={url.slice(sqlitePrefix.length)}
        onChange={e => draft.type({ url: sqlitePrefix + e.target.value })}
      />
    )
  }
  const onlyFields = draft.stored && serverOf(draft.stored.address)?.parameters.length === 0 && server
  return (
    <div className="connection-fields">
      {blank && !onlyFields && (
        <div className="connection-part">
          <h3>{t('addressAndLogin')}</h3>
          <Choice
            label={t('enterAs')}
            options={[['fields', t('asFields')], ['url', t(draft.stored ? 'label_url' : 'asURL')]]}
            value={server ? 'fields' : 'url'}
            choose={show}
          />
        </div>
      )}
      {!server && (
        <Field
          label={t('label_url')}
          hint={t(blank ? 'urlHint' : 'jdbcHint')}
          error={unusual && t('unusualURL')}
          placeholder={blank ? `${system.toLowerCase()}://user:password@host:${servers[blank.system].port}/database` : 'jdbc:…'}
          required
          autoComplete="off"
          spellCheck={false}
          value={url}
          onChange={typeURL}
          onBlur={() => draft.typed.url && draft.type(pasted(url))}
        />
      )}
      <div className="connection-address">
        {server && <ServerFields server={server} change={change} />}
        {login}
      </div>
    </div>
  )
}

function ServerFields({ server, change }: { server: Server; change: (server: Server) => void }) {
  const t = useText()
  const tls = tlsOf(server)
  const modes = tlsModes.map(mode => [mode, t(`tls_${mode}`)] as const)
  const field = (part: 'host' | 'port' | 'database') => ({
    label: t(`label_${part}`),
    value: server[part],
    autoComplete: 'off',
    spellCheck: false,
    onChange: (e: ChangeEvent<HTMLInputElement>) => change({ ...server, [part]: e.target.value }),
  })
  return (
    <>
      <div className="connection-host">
        <Field {...field('host')} required />
        <Field {...field('port')} inputMode="numeric" pattern="\d*" placeholder={String(servers[server.system].port)} />
      </div>
      <Field {...field('database')} />
      <Select
        label={t('tls')}
        options={tls ? modes : [['' as const, t('tlsInURL')] as const, ...modes]}
        value={tls ?? ''}
        choose={mode => mode && change(withTLS(server, mode))}
      />
    </>
  )
}
