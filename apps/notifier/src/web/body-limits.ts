/** Below this path, requests and errors follow the rules of Alertmanager's framework, go-openapi. */
export const API_BASE = '/api/v2';

const KIB = 1024;

const MIB = 1024 * KIB;

/** Maximum size of request bodies by path, bytes. All other paths have the server's default of 64 KiB. */
export const BODY_LIMITS: Readonly<Record<string, number>> = {
  // Alertmanager has no limit. This one only prevents a single request from crashing the process.
  '/api/v2/alerts': 128 * MIB,
  // The response is always 410, but the body names the alerts that are lost.
  '/api/v1/alerts': 4 * MIB,
  // Regular expressions can list thousands of names.
  '/api/v2/silences': 4 * MIB,
  // Names alerts of the group.
  '/api/tocsin/v1/groups/:id/acknowledgement': 4 * MIB,
  '/api/tocsin/v1/simulate': MIB,
  '/api/tocsin/v1/templates/render': 256 * KIB,
  // Contains the message with the button.
  '/a/slack': MIB,
  '/a/telegram': 256 * KIB,
};
