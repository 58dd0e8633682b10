import { createTheme, type CSSVariablesResolver, type MantineColorsTuple } from '@mantine/core';

/** Bluish grays, ordered from the text color to the darkest background. */
const dark: MantineColorsTuple = [
  '#dde4ec',
  '#b4bfcb',
  '#8d9aa9',
  '#66717f',
  '#38424e',
  '#2a323d',
  '#1d242d',
  '#161c24',
  '#10151b',
  '#0b0f14',
];

const steel: MantineColorsTuple = [
  '#eef3fb',
  '#dbe5f4',
  '#b5c9e8',
  '#8cabdc',
  '#6a92d1',
  '#5482cb',
  '#3d6cb5',
  '#33619f',
  '#2a548f',
  '#1d4680',
];

/** The Mantine theme. Red, yellow, and green are reserved for alerts, controls are blue, and the rest is gray. */
export const theme = createTheme({
  colors: { dark, steel },
  primaryColor: 'steel',
  primaryShade: 6,
  autoContrast: true,
  defaultRadius: 'sm',
  fontFamily: "system-ui, 'Segoe UI', Roboto, 'Helvetica Neue', 'Noto Sans', sans-serif",
  fontFamilyMonospace: "ui-monospace, 'SF Mono', 'Cascadia Code', Menlo, Consolas, 'DejaVu Sans Mono', monospace",
  fontSizes: { xs: '0.75rem', sm: '0.8125rem', md: '0.875rem', lg: '1rem', xl: '1.25rem' },
  spacing: { xs: '0.375rem', sm: '0.625rem', md: '0.875rem', lg: '1.25rem', xl: '2rem' },
  cursorType: 'pointer',
  respectReducedMotion: true,
  components: {
    ActionIcon: { defaultProps: { variant: 'subtle', color: 'gray' } },
    Button: { defaultProps: { variant: 'default' } },
    SegmentedControl: { defaultProps: { withItemsBorders: false } },
    Modal: { defaultProps: { closeButtonProps: { 'aria-label': 'Close' } } },
  },
});

/** Gives Mantine components the colors of `app.css`. */
export const cssVariables: CSSVariablesResolver = () => {
  const colors = {
    '--mantine-color-body': 'var(--surface)',
    '--mantine-color-text': 'var(--ink)',
    '--mantine-color-dimmed': 'var(--ink-2)',
    '--mantine-color-placeholder': 'var(--ink-2)',
    '--mantine-color-default-border': 'var(--line-2)',
  };
  return { variables: {}, light: colors, dark: colors };
};
