import { custom, string } from '@tocsin/config/decode';

/** Source: `metric_name_validation_scheme`. */
export const nameMode = custom(string, (scheme, report) => {
  if (scheme === '' || scheme === 'utf8') return 'utf8' as const;
  if (scheme === 'legacy') return 'classic' as const;
  return report(
    `unknown global name validation method specified, must be either '', 'legacy' or 'utf8', got ${scheme}`,
  );
});
