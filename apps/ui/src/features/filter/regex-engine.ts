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
 * Stands in for the `re2js` package, through an alias in `vite.config.ts`. The package would be a fifth of the bundle
 * and few regexes need it, so it loads on demand: `compile` throws until then, and the first call starts the download.
 */
export let { RE2JS, RE2Set, RE2JSException, RE2JSSyntaxException } = placeholder as typeof Engine;

let loading: Promise<boolean> | null = null;
let isLoaded = false;
let resolveLoaded = (): void => undefined;

/** Resolves once RE2 has loaded, but only if a regex failed to compile because RE2 was missing. */
export const regexEngineLoaded = new Promise<void>((resolve) => (resolveLoaded = resolve));

/** Loads RE2. Resolves to false if the download fails, in which case the next call retries. */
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

/** Returns whether RE2 is still downloading. Until it has loaded, a valid regex may fail to compile. */
export function isRegexEngineLoading(): boolean {
  return loading !== null && !isLoaded;
}
