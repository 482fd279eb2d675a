import { useEffect } from 'react'
import { useNavigate } from 'react-router'

/** Replaces the page with that of a run, and keeps the tab. With `keepsSearch`, it also keeps the query of the address. */
export function ToRun({ id, keepsSearch }: { id: string; keepsSearch?: boolean }) {
  const navigate = useNavigate()
  useEffect(() => {
    // React may still have the address from before a navigation that has just chosen another tab.
    const { search, hash } = window.location
    void navigate({ pathname: `/jobs/${id}`, search: keepsSearch ? search : '', hash }, { replace: true })
  }, [navigate, id, keepsSearch])
  return null
}
