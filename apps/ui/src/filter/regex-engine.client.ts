import type * as Engine from 're2js';

class NotLoaded extends Error {
  override readonly message = 'Regular expressions are still loading. Try again, or reload the page.';
}

function startLoading(): never {
  void loadRegexEngine().then((isLoaded) => isLoaded && resolveLoaded());
  throw new NotLoaded();
}

const placeholder: unknown = {
  RE2JS: { compile: startLoading },
  RE2Set: startLoading,
  RE2JSException: NotLoaded,
  RE2JSSyntaxException: class extends NotLoaded {},
};

/**
 * Replaces the package `re2js` in the page (`vite.config.ts`). It is a fifth of all code and needed by few regexes, so it is
 * loaded on demand: until then `compile` fails, and the first failure starts loading it.
 */
export let { RE2JS, RE2Set, RE2JSException, RE2JSSyntaxException } = placeholder as typeof Engine;

let loading: Promise<boolean> | null = null;
let isLoaded = false;
let resolveLoaded = (): void => undefined;

/** Resolves when RE2 was loaded after a regex could not be compiled without it. */
export const regexEngineLoaded = new Promise<void>((resolve) => (resolveLoaded = resolve));

/** False: the server is unreachable. The next call tries again. */
export function loadRegexEngine(): Promise<boolean> {
  loading ??= import('re2js?whole').then(
    (engine) => {
      ({ RE2JS, RE2Set, RE2JSException, RE2JSSyntaxException } = engine);
      isLoaded = true;
      return true;
    },
    () => {
      loading = null;
      return false;
    },
  );
  return loading;
}

/** While true, a valid regex may fail to compile. */
export function isRegexEngineLoading(): boolean {
  return loading !== null && !isLoaded;
}
