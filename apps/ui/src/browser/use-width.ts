import { useSyncExternalStore } from 'react';

/** Returns a hook that tells whether a media query matches. The style sheets use the same widths. */
function watchMedia(query: string): () => boolean {
  const media = matchMedia(query);
  const subscribe = (listener: () => void) => {
    media.addEventListener('change', listener);
    return () => media.removeEventListener('change', listener);
  };
  return () => useSyncExternalStore(subscribe, () => media.matches);
}

/** Returns whether a panel fits beside the cards, which it does from 1,250 px. */
export const useIsWide = watchMedia('(min-width: 78.01em)');

/** Returns whether the window is as narrow as a phone, up to 640 px. */
export const useIsPhone = watchMedia('(max-width: 40em)');

/** Returns whether the panel of an alert covers the list, which it does up to 880 px. */
export const useIsSmall = watchMedia('(max-width: 55em)');
