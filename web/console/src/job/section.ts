import { useEffect } from 'react'
import { useSearchParams } from 'react-router'

const takeovers = ['wheel', 'keydown', 'pointerdown', 'touchstart']

/** Keeps the section that the URL names in view while the parts around it load, until the user takes over. */
export function useSectionInView() {
  const [query] = useSearchParams()
  const section = query.get('section')
  const compared = query.get('compare')
  useEffect(() => {
    if (!section) return
    const observer = new ResizeObserver(() => document.getElementById(section)?.scrollIntoView())
    const stop = () => observer.disconnect()
    observer.observe(document.body)
    for (const event of takeovers) addEventListener(event, stop)
    return () => {
      stop()
      for (const event of takeovers) removeEventListener(event, stop)
    }
  }, [section, compared])
}
