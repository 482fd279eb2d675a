import { Modal } from '@mantine/core'
import type { ReactNode } from 'react'

interface Props {
  title: string
  opened: boolean
  close: () => void
  children: ReactNode
  /** Buttons, the safe one first. */
  actions?: ReactNode
  /** It stands at the side, so that the page stays in view. */
  drawer?: boolean
  /** It has room for fields side by side. */
  broad?: boolean
}

/** A dialog. Esc and a click beside it close it, and the focus returns to the button that opened it. */
export function Dialog({ title, opened, close, children, actions, drawer, broad }: Props) {
  return (
    <Modal.Root opened={opened} onClose={close} size={drawer || broad ? 568 : 480} transitionProps={{ duration: 0 }} centered>
      <Modal.Overlay className="scrim" />
      <Modal.Content classNames={{ content: drawer ? 'dialog drawer' : 'dialog', inner: drawer ? 'at-side' : undefined }}>
        <Modal.Body className="dialog-body">
          <Modal.Title component="h2">{title}</Modal.Title>
          {children}
        </Modal.Body>
        {actions && <div className="acts">{actions}</div>}
      </Modal.Content>
    </Modal.Root>
  )
}
