import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { AlertStore } from '../../storage/alerts/alert-store';
import { Liveness } from '../../storage/alerts/liveness.store';
import { DeliveryQueue, FlushQueue } from '../../storage/notifications/due-queues';
import { FailedNotificationIndex, NotificationLog } from '../../storage/notifications/notification-log';
import { RowTables } from '../../storage/shared-rows/row-tables';
import { StatePorts } from './state-ports';

/** One provider for each store in `StatePorts`, so that a service can inject only the stores that it needs. */
export const portProviders = [
  factory({ provide: AlertStore, inject: [StatePorts], useFactory: ({ alertStore }) => alertStore }),
  factory({ provide: RowTables, inject: [StatePorts], useFactory: ({ rows }) => rows }),
  factory({ provide: NotificationLog, inject: [StatePorts], useFactory: ({ records }) => records }),
  factory({ provide: FailedNotificationIndex, inject: [StatePorts], useFactory: ({ records }) => records }),
  factory({ provide: FlushQueue, inject: [StatePorts], useFactory: ({ flushQueue }) => flushQueue }),
  factory({ provide: DeliveryQueue, inject: [StatePorts], useFactory: ({ deliveryQueue }) => deliveryQueue }),
  factory({ provide: Liveness, inject: [StatePorts], useFactory: ({ liveness }) => liveness }),
];
