import { SharedValue } from './shared-value';

/** Null if this browser has no value for the key, or one that is not JSON. */
export function readStored<Value>(key: string): Value | null {
  try {
    return JSON.parse(localStorage.getItem(key) ?? 'null') as Value | null;
  } catch {
    return null;
  }
}

/** Null removes the key. */
export function writeStored(key: string, value: unknown): void {
  try {
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, JSON.stringify(value));
  } catch {
    // Storage may be full or disabled. The page works without it.
  }
}

/** Stored in the browser under these names and values. */
export interface Settings {
  readonly zone: 'browser' | 'utc';
  readonly density: 'normal' | 'dense';
}

const SETTINGS_KEY = 'tocsin.settings';
const defaults: Settings = { zone: 'browser', density: 'normal' };
const current = new SharedValue<Settings>({ ...defaults, ...(readStored<Partial<Settings>>(SETTINGS_KEY) ?? {}) });

export function useSettings(): Settings {
  return current.use();
}

export function changeSettings(changes: Partial<Settings>): void {
  const settings = { ...current.get(), ...changes };
  writeStored(SETTINGS_KEY, settings);
  current.set(settings);
}

const USER_NAME_KEY = 'tocsin.author';

/** The name under which somebody last created a silence or acknowledged alerts in this browser. '' if nobody has. */
export function userName(): string {
  return readStored<string>(USER_NAME_KEY) ?? '';
}

export function rememberUserName(name: string): void {
  writeStored(USER_NAME_KEY, name);
}
