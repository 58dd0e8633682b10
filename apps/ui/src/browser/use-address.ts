import { type Address, formatAddress, type Params, parseAddress } from './address';
import { SharedValue } from './shared-value';
import { withParams } from './address';

const current = new SharedValue<Address>(parseAddress(location.hash));

/** Parses the address again, so that everything derived from it is computed again. */
export function refreshAddress(): void {
  current.set(parseAddress(location.hash));
}

addEventListener('hashchange', refreshAddress);

export function useAddress(): Address {
  return current.use();
}

/** Opens a part that covers the page: the browser's "back" closes it. */
export function openOver(path: readonly string[], params: Params): void {
  const page = current.get();
  history.pushState({ below: formatAddress(page.path, page.params) }, '', formatAddress(path, params));
  refreshAddress();
}

/** Closes what `openOver` opened, or a link did. The address is that of the page without it. */
export function closeOver(path: readonly string[], params: Params): void {
  const { below } = (history.state ?? {}) as { readonly below?: string };
  if (below !== undefined && below === formatAddress(path, params)) history.back();
  else navigate(path, params, { replace: true });
}

/** `replace`: add no entry to the browser's history, for addresses that change on every keystroke. */
export function navigate(path: readonly string[], params: Params = [], { replace = false } = {}): void {
  const hash = formatAddress(path, params);
  if (!replace) {
    location.hash = hash;
    return;
  }
  history.replaceState(history.state, '', hash);
  refreshAddress();
}

/** Replaces parameters of the current page, without an entry in the browser's history; '' removes one. */
export function changeParams(changes: Readonly<Record<string, string>>): void {
  const { path, params } = current.get();
  navigate(path.slice(0, 1), withParams(params, changes), { replace: true });
}
