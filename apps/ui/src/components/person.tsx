import type { People } from '@tocsin/api/receivers';
import { useApi } from '../api/request';
import { useUserName } from '../browser/local-storage';
import classes from './person.module.css';
import { Mark } from './tones';

export const PEOPLE_PATH = 'tocsin/v1/people';

/** The number of colors that `app.css` defines for `data-person`. */
const COLORS = 6;
const REFRESH_MS = 60_000;

/** Returns the names of the people in the on-call file, in its order. The list is empty until it has loaded. */
export function usePeople(): readonly string[] {
  const { data } = useApi<People>(PEOPLE_PATH, { staleTime: REFRESH_MS });
  return data?.people.map(({ name }) => name) ?? [];
}

/**
 * Returns a person's color as a value for the attribute `data-person`, which sets the CSS variables `--person` and
 * `--person-soft`. It is 0, for gray, if the name isn't among `people`.
 */
export function getPersonColor(people: readonly string[], name: string): number {
  const index = people.findIndex((person) => person.toLowerCase() === name.toLowerCase());
  return index < 0 ? 0 : (index % COLORS) + 1;
}

/** Renders a person's initial in their color, which is the same on every screen. Always show the name beside it. */
export function Avatar({ name, isLarge = false }: { name: string; isLarge?: boolean }) {
  const [initial = ''] = name;
  const color = getPersonColor(usePeople(), name);
  return (
    <span
      className={classes.avatar}
      data-person={color}
      data-large={isLarge}
      data-initial={initial.toUpperCase()}
      aria-hidden
    />
  );
}

/** Renders a person's avatar and name. */
export function Person({ name }: { name: string }) {
  return (
    <span className={classes.person}>
      <Avatar name={name} />
      {name}
    </span>
  );
}

/** Renders the avatar of the person who is on call, or a warning sign if no one is. */
export function OnCallAvatar({ person }: { person: string | null }) {
  return person === null ? <Mark tone="warning" /> : <Avatar name={person} isLarge />;
}

/** Returns the user's name as the on-call file spells it, if they are in that file. */
export function useOwnPerson(): string | undefined {
  const name = useUserName();
  return usePeople().find((person) => person.toLowerCase() === name.toLowerCase());
}
