import type { Matcher } from '@tocsin/labels/matchers/matcher';
import { isUrgentSeverity, MINOR_VALUES, URGENT_VALUES } from '@tocsin/labels/severity';

/** Returns whether a matcher asks for urgent alerts, as `severity="critical"` does. Only warnings and hints use this. */
export function requiresUrgentSeverity(matcher: Matcher): boolean {
  if (matcher.name !== 'severity' || ['', ...MINOR_VALUES].some((value) => matcher.matches(value))) return false;
  return isUrgentSeverity(matcher.value) || URGENT_VALUES.some((value) => matcher.matches(value));
}
