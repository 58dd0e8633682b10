// Formats what the API returns. Commands that only call the API load this file, so keep it light.
export { formatSeries } from '../datasource/datasource';
