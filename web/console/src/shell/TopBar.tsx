import { CircleHelpIcon, SearchIcon } from 'lucide-react'
import type { RefCallback } from 'react'
import { createPath, Link, useLocation } from 'react-router'

import type { Access } from '../api/client'
import { useConnection } from '../api/live'
import { Account } from './Account'
import { Logo } from './Logo'
import { partAbout } from './help'
import { LanguageSwitch, ThemeSwitch } from './Preferences'
import { capsOf } from './shortcuts'
import { useText } from './text'

interface Props {
  access: Access
  crumbs: RefCallback<HTMLElement>
  search: () => void
}

export function TopBar({ access, crumbs, search }: Props) {
  const t = useText()
  const connection = useConnection()
  const place = useLocation()
  return (
    <header className="bar">
      <Link className="brand-narrow" to="/overview" aria-label={t('overview')}>
        <Logo />
      </Link>
      <div className="crumbs" ref={crumbs} />
      <button className="find" title={t('searchHint')} onClick={search}>
        <SearchIcon className="i" aria-hidden />
        <span>{t('search')}</span>
        <kbd>{capsOf('Mod-k').join(' ')}</kbd>
      </button>
      <span className={connection === 'lost' ? 'link-state lost' : 'link-state'} title={connection === 'lost' ? t('lostHint') : t('liveHint')} role="status">
        <i />
        <span>{t(connection)}</span>
      </span>
      {!place.pathname.startsWith('/manual') && (
        <Link className="btn quiet icon help" to={partAbout(createPath(place))} target="_blank" aria-label={t('help')} title={t('help')}>
          <CircleHelpIcon className="i" aria-hidden />
        </Link>
      )}
      <LanguageSwitch />
      <ThemeSwitch />
      <Account access={access} />
    </header>
  )
}
