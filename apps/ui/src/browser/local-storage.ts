import { unique } from '@tocsin/common/collections';
import { SharedValue, useSharedValue } from './shared-value';

/** All tabs share the local storage, and each tab has its own session storage. */
type StorageArea = 'localStorage' | 'sessionStorage';

/** Reads a JSON value from the browser's storage. Returns null if the key is missing or its value is invalid. */
export function readStored<Value>(key: string, area: StorageArea = 'localStorage'): Value | null {
  try {
    return JSON.parse(globalThis[area].getItem(key) ?? 'null') as Value | null;
  } catch {
    return null;
  }
}

/** Writes a value to the browser's storage as JSON, or removes the key if the value is null. Never throws. */
export function writeStored(key: string, value: unknown, area: StorageArea = 'localStorage'): void {
  try {
    if (value === null) globalThis[area].removeItem(key);
    else globalThis[area].setItem(key, JSON.stringify(value));
  } catch {
    // The storage may be full or disabled, and the web UI works without it.
  }
}

/** The user's display settings. Browsers have stored these names and values, so don't rename them. */
export interface Settings {
  readonly zone: 'browser' | 'utc';
  readonly density: 'normal' | 'dense';
}

const SETTINGS_KEY = 'tocsin.settings';
const defaults: Settings = { zone: 'browser', density: 'normal' };
const current = new SharedValue<Settings>({ ...defaults, ...readStored<Partial<Settings>>(SETTINGS_KEY) });

/** Returns this browser's settings, and rerenders the component when they change. */
export function useSettings(): Settings {
  return useSharedValue(current);
}

export function changeSettings(changes: Partial<Settings>): void {
  const settings = { ...current.get(), ...changes };
  writeStored(SETTINGS_KEY, settings);
  current.set(settings);
}

const USER_NAME_KEY = 'tocsin.author';

let signedInPerson: string | null = null;

/**
 * Returns the name of the signed-in person. Without one, returns the name last used in this browser to create a silence
 * or acknowledge alerts, or '' if there is none.
 */
export function getUserName(): string {
  return signedInPerson ?? readStored<string>(USER_NAME_KEY) ?? '';
}

const userName = new SharedValue(getUserName());

/** Returns the same as `getUserName`, and rerenders the component when the name changes. */
export function useUserName(): string {
  return useSharedValue(userName);
}

export function rememberUserName(name: string): void {
  if (signedInPerson !== null) return;
  writeStored(USER_NAME_KEY, name);
  userName.set(name);
}

/** Makes a login take the place of the remembered name, or stops that if `person` is null. */
export function setSignedInPerson(person: string | null): void {
  signedInPerson = person;
  userName.set(getUserName());
}

/** Returns the texts that `addRecent` has stored, newest first. */
export function readRecent(key: string): string[] {
  return readStored<string[]>(key) ?? [];
}

/** Moves a text to the front of a stored list, which keeps the newest `max` texts. */
export function addRecent(key: string, text: string, max: number): void {
  writeStored(key, unique([text, ...readRecent(key)]).slice(0, max));
}
