import { createTheme } from '@mantine/core'

export const theme = createTheme({
  primaryColor: 'blue',
  defaultRadius: 'md',
  cursorType: 'pointer',
  respectReducedMotion: true,
  // An open menu changes sides when scrolling leaves it no room.
  components: { Popover: { defaultProps: { preventPositionChangeWhenVisible: false } } },
})
