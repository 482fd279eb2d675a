import { texts } from '../i18n/texts'
import en from './en'
import zh from './zh'

export const useText = texts('incidents', en, zh)
