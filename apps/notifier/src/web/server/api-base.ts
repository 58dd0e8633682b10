/** Below this path, requests and errors follow the rules of Alertmanager's framework, go-openapi. */
export const API_BASE = '/api/v2';
