import type { Answer } from '../api/queries'

/** A user, as the list of users has it. */
export type Account = Answer<'/users'>[number]
