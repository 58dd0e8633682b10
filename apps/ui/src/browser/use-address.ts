import type { TextMap } from '@tocsin/go/maps';
import { type Address, formatAddress, param, type Params, parseAddress, withParams } from './address';
import { SharedValue, useSharedValue } from './shared-value';

const current = new SharedValue<Address>(parseAddress(location.hash));

/** Parses the URL hash again, which rerenders every component that uses it. */
export function refreshAddress(): void {
  current.set(parseAddress(location.hash));
}

addEventListener('hashchange', refreshAddress);

/** Returns the parsed URL hash, and rerenders the component when it changes. */
export function useAddress(): Address {
  return useSharedValue(current);
}

/** Navigates to an overlay, such as the alert panel, in a way that lets the browser's Back button close it. */
export function openOverlay(path: readonly string[], params: Params): void {
  const page = current.get();
  history.pushState({ below: formatAddress(page.path, page.params) }, '', formatAddress(path, params));
  refreshAddress();
}

/** Closes an overlay that `openOverlay` or a link opened. `path` and `params` are those of the screen beneath it. */
export function closeOverlay(path: readonly string[], params: Params): void {
  const { below } = (history.state ?? {}) as { readonly below?: string };
  if (below !== undefined && below === formatAddress(path, params)) history.back();
  else navigate(path, params, { replace: true });
}

/** Changes the URL hash. Set `replace` to add no history entry, for example if the URL changes on every keystroke. */
export function navigate(path: readonly string[], params: Params = [], { replace = false } = {}): void {
  const hash = formatAddress(path, params);
  if (!replace) {
    location.hash = hash;
    return;
  }
  history.replaceState(history.state, '', hash);
  refreshAddress();
}

/** Replaces the parameters of the current screen without adding a history entry. */
export function replaceParams(params: Params): void {
  const [screen = 'alerts'] = current.get().path;
  navigate([screen], params, { replace: true });
}

/** Changes parameters of the current screen without adding a history entry. An empty value removes a parameter. */
export function changeParams(changes: TextMap): void {
  replaceParams(withParams(current.get().params, changes));
}

/** Returns a parameter of the current address, or an empty string. */
export function useParam(name: string): string {
  return param(useAddress().params, name);
}

/** Like `changeParams`, but adds an entry to the browser's history. */
export function pushParams(changes: TextMap): void {
  const { path, params } = current.get();
  navigate(path.slice(0, 1), withParams(params, changes));
}
