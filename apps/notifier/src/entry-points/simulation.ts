// Runs scenarios, route tests, and notification tests in simulated time.
export { toReceivedAlert } from '../ingest/evaluator-alerts.service';
export {
  type ActualNotification,
  type ExpectedNotification,
  findNotificationDifferences,
  type NotificationDifference,
} from '../insights/explain/notification-tests/notification-test';
export { simulateNotifications } from '../insights/explain/notification-tests/simulate-notifications.service';
export {
  type ActualGroup,
  type ActualRouteNotification,
  type Difference,
  findDifferences,
  hasDifferences,
  type RouteTestDifferences,
} from '../insights/explain/route-tests/route-test';
export {
  type ExpectedGroup,
  type ExpectedRouteNotification,
  parseRouteTests,
} from '../insights/explain/route-tests/route-test.schema';
export { runRouteTest } from '../insights/explain/route-tests/run-route-test.service';
export { toSimulationJson } from '../insights/explain/simulation-json';
export { parseScenario } from '../insights/explain/simulation/scenario.schema';
export { SimulatedNotifier } from '../insights/explain/simulation/simulated-notifier.task';
export type { Scenario, SimulatedResponse } from '../insights/explain/simulation/simulation';
export { loadYamlFile } from '../insights/explain/yaml-file.loader';
