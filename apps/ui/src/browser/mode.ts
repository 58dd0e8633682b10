/**
 * How the notifier runs: `notifier`, `shadow`, `quickstart`, or `no-evaluator`. The notifier writes that into the HTML,
 * so that no button or menu entry shows even briefly. Empty outside a browser.
 */
export const MODE =
  typeof document === 'undefined'
    ? ''
    : (document.querySelector('meta[name="tocsin-mode"]')?.getAttribute('content') ?? '');
