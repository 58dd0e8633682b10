// Previews and sends a receiver's messages without a running notifier.
export { activateConfig } from '../config/active-config';
export { buildIntegrations } from '../config/build-integrations.service';
export {
  addressNotification,
  buildFromPayload,
  buildSample,
  type Sample,
} from '../insights/explain/templates/preview-notification';
export { type MessagePreview, previewMessage } from '../insights/explain/templates/preview.sender';
export { describeUnknownIntegration, type TestRequest } from '../insights/receiver-health/test-notification';
export { TestNotificationsService } from '../insights/receiver-health/test-notifications.service';
export { integrationKey } from '../receivers/integration';
export type { IntegrationConfig } from '../receivers/integration-kinds';
export type { NotificationFacts } from '../receivers/templates/notification-facts';
export { NO_TIMELINE } from '../storage/timeline/timeline-event';
