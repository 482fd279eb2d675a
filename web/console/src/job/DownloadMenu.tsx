import { Menu } from '@mantine/core'
import { DownloadIcon } from 'lucide-react'

import { download } from '../components/download'
import { notify } from '../components/Notice'

/** A file that is made when it is chosen. */
export interface Download {
  format: string
  name: string
  text: () => Promise<string>
}

/** A button that offers the same data in several formats. */
export function DownloadMenu({ label, files }: { label: string; files: readonly Download[] }) {
  const save = async (file: Download) => {
    try {
      download(new Blob([await file.text()]), file.name)
    } catch (failed) {
      notify((failed as Error).message)
    }
  }
  return (
    <Menu
      position="bottom-end"
      offset={4}
      width={160}
      transitionProps={{ duration: 0 }}
      withinPortal={false}
      withInitialFocusPlaceholder={false}
    >
      <Menu.Target>
        <button type="button" className="btn">
          <DownloadIcon className="i" aria-hidden />
          <span>{label}</span>
        </button>
      </Menu.Target>
      <Menu.Dropdown translate="no">
        {files.map(file => (
          <Menu.Item key={file.name} onClick={() => void save(file)}>
            {file.format}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  )
}
