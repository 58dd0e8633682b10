import { Button, type ButtonProps, type ElementProps } from '@mantine/core';

/** A link that looks like a secondary button. */
export function LinkButton(props: ButtonProps & ElementProps<'a', keyof ButtonProps>) {
  return <Button component="a" {...props} />;
}
