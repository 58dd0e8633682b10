import type { Budget } from '../budget';
import { joinBytes } from '@tocsin/go/text/strings';
import { Scalar, type Value } from '../value';
import { printArg } from './print-value';
import { PLAIN } from './format-spec';

/** Go's `fmt.Sprint`: puts a space between two operands if neither is a string. */
export function sprint(args: readonly Value[], budget: Budget): string {
  const [first] = args;
  if (args.length === 1 && typeof first === 'string') return first;
  return joinBytes(printAll(args, budget, (place) => !isText(args[place]) && !isText(args[place - 1])));
}

/** Go's `fmt.Sprintln`: puts spaces between all operands and a newline at the end. */
export function sprintln(args: readonly Value[], budget: Budget): string {
  return joinBytes(`${printAll(args, budget, () => true)}\n`);
}

function printAll(args: readonly Value[], budget: Budget, hasSpaceBefore: (place: number) => boolean): string {
  let text = '';
  args.forEach((arg, place) => {
    text += (place > 0 && hasSpaceBefore(place) ? ' ' : '') + printArg(arg, 'v', PLAIN, budget);
    budget.spend(1);
    budget.checkLength(text.length);
  });
  budget.spend(text.length >> 6);
  return text;
}

function isText(value: Value | undefined): boolean {
  return typeof (value instanceof Scalar ? value.value : value) === 'string';
}
