import { Modal } from '@mantine/core'
import { XIcon } from 'lucide-react'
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
  const heading = <Modal.Title component="h2">{title}</Modal.Title>
  return (
    <Modal.Root opened={opened} onClose={close} size={drawer || broad ? 568 : 480} transitionProps={{ duration: 0 }} centered>
      <Modal.Overlay className="scrim" />
      <Modal.Content classNames={{ content: drawer ? 'dialog drawer' : 'dialog', inner: drawer ? 'at-side' : undefined }}>
        {drawer && (
          <div className="drawer-head">
            {heading}
            {/* For the pointer only: the keyboard has Esc. */}
            <button type="button" className="btn quiet icon" tabIndex={-1} aria-hidden onClick={close}>
              <XIcon className="i" />
            </button>
          </div>
        )}
        <Modal.Body className="dialog-body">
          {!drawer && heading}
          {children}
        </Modal.Body>
        {actions && <div className="acts">{actions}</div>}
      </Modal.Content>
    </Modal.Root>
  )
}
