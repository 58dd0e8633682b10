// Connects a shadow to the Alertmanager that it follows.
export { AlertmanagerClient, type Replica } from '../insights/shadow/alertmanager.client';
export { connectShadow } from '../insights/shadow/connect-shadow.service';
