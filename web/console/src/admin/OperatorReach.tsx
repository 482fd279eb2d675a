import { useAccess } from '../shell/access'
import { useText } from './text'

/** Says which files and connections an operator can reach through a job. */
export function OperatorReach() {
  const t = useText()
  const folders = useAccess().data?.allowed_folders
  return <p className="dim refusal">{folders ? t('reachFolders', { folders: folders.join(', ') }) : t.rich('reachAll', { setting: <code translate="no">seatunnel.seikan.allowed-folders</code> })}</p>
}
