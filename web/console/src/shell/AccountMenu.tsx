import { Menu } from '@mantine/core'
import { BookOpenIcon, KeyRoundIcon, LockIcon, LogOutIcon } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { Link } from 'react-router'

import { type Access, api } from '../api/client'
import { AccountButton } from './AccountButton'
import { useText } from './text'

/** The account's menu. It takes the place of the button that was clicked, and opens. */
export function AccountMenu({ access }: { access: Access }) {
  const t = useText()
  const button = useRef<HTMLButtonElement>(null)
  // Mantine returns the focus to where it was when a closed menu opened, so defaultOpened won't do.
  const [opened, setOpened] = useState(false)
  useEffect(() => {
    button.current?.focus()
    // eslint-disable-next-line react-hooks/set-state-in-effect -- it opens once its button has the focus
    setOpened(true)
  }, [])
  const signOut = async () => {
    await api.DELETE('/session')
    location.assign('/console/login') // forgets everything that was loaded
  }
  return (
    <Menu opened={opened} onChange={setOpened} position="bottom-end" offset={4} width={200} transitionProps={{ duration: 0 }}>
      <Menu.Target>
        <AccountButton ref={button} user={access.user?.name ?? ''} />
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Item component={Link} to="/tokens" leftSection={<KeyRoundIcon className="i" aria-hidden />}>
          {t('tokens')}
        </Menu.Item>
        {!access.user?.provider && (
          <Menu.Item component={Link} to="/password" leftSection={<LockIcon className="i" aria-hidden />}>
            {t('password')}
          </Menu.Item>
        )}
        <Menu.Item component={Link} to="/manual" leftSection={<BookOpenIcon className="i" aria-hidden />}>
          {t('manual')}
        </Menu.Item>
        <Menu.Divider />
        <Menu.Item onClick={() => void signOut()} leftSection={<LogOutIcon className="i" aria-hidden />}>
          {t('signOut')}
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  )
}
