import { CheckIcon } from 'lucide-react'
import type { ReactNode } from 'react'
import { Link, type To } from 'react-router'

import { useText } from './text'

interface FlowProps {
  /** Its content is 1,000 px wide by default, 1,120 px for `planning`, and as wide as the window for `shaping`. */
  layout?: 'planning' | 'shaping'
  /** A stepper or a heading, and a button on the right. */
  header: ReactNode
  /** A FlowBody or other content that fills the height, and then a FlowFooter. */
  children: ReactNode
}

/** The frame of a page for working: it fills the window, and scrolls between its header and its footer. */
export function Flow({ layout, header, children }: FlowProps) {
  return (
    <section className={`full flow ${layout ?? ''}`}>
      <header>{header}</header>
      {children}
    </section>
  )
}

interface BodyProps {
  title?: string
  /** One sentence below the title. */
  lead?: ReactNode
  children: ReactNode
}

/** The scrolling content of a Flow. */
export function FlowBody({ title, lead, children }: BodyProps) {
  return (
    <div className="flow-body">
      <div>
        {title && (
          <div className="flow-head">
            <h1 tabIndex={-1}>{title}</h1>
            {lead && <p>{lead}</p>}
          </div>
        )}
        {children}
      </div>
    </div>
  )
}

interface FooterProps {
  /** The button on the left. */
  back: ReactNode
  /** What has been chosen, or why the user cannot continue. */
  status?: ReactNode
  /** The buttons on the right, the primary one last. */
  children?: ReactNode
}

/** The footer of a Flow. */
export function FlowFooter({ back, status, children }: FooterProps) {
  return (
    <footer>
      <div>
        {back}
        <span className="dim push" role="status">
          {status}
        </span>
        {children}
      </div>
    </footer>
  )
}

/** One step of a Stepper. */
export interface Step {
  title: string
  current?: boolean
  /** Where it opens. Without it, the step cannot be reached yet. */
  to?: To
  /** What was chosen in it, which marks it as finished. */
  choice?: string
}

/** The steps of a Flow. Finished steps show their choice. */
export function Stepper({ steps }: { steps: readonly Step[] }) {
  const t = useText()
  return (
    <ol className="stepper" aria-label={t('steps')}>
      {steps.map((step, i) => (
        <li key={step.title} aria-current={step.current ? 'step' : undefined}>
          <StepName step={step} number={i + 1} />
        </li>
      ))}
    </ol>
  )
}

function StepName({ step: { title, current, to, choice }, number }: { step: Step; number: number }) {
  if (current || !to) {
    return (
      <>
        <i aria-hidden>{number}</i>
        <b>{title}</b>
      </>
    )
  }
  return (
    <Link to={to}>
      <i aria-hidden>{choice ? <CheckIcon className="i" /> : number}</i>
      <b>{title}</b> {choice && <span>{choice}</span>}
    </Link>
  )
}
