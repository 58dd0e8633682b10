// Formats what the API returns. Everyday commands such as `tocsin oncall` load this file, so keep it light.
export { getZone } from '../suppression/time-intervals/time-interval';
