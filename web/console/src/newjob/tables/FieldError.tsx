import { OctagonXIcon } from 'lucide-react'

/** The error of a control that is not a Field. The control refers to id with aria-describedby. */
export function FieldError({ id, message }: { id: string; message?: string }) {
  if (!message) return null
  return (
    <div className="field">
      <span className="error" id={id} role="alert">
        <OctagonXIcon className="i" aria-hidden />
        <span>{message}</span>
      </span>
    </div>
  )
}
