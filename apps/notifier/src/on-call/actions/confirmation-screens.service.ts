import { randomBytes } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { ServerUrls } from '../../addresses/server-urls';
import { type AlertGraph, DatasourceClient } from '../../evaluator-api/datasource.client';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { renderConfirmationScreen } from './confirmation-screen';
import type { LinkState } from './link-state';
import { LinkedReassignmentService } from './linked-reassignment.service';

const MAX_LOADING_GRAPHS = 2;

/** Renders the screens that links open, with a graph of the first alert. */
@Injectable()
export class ConfirmationScreensService {
  private loadingGraphs = 0;

  constructor(
    private readonly reassignment: LinkedReassignmentService,
    private readonly datasource: DatasourceClient,
    private readonly urls: ServerUrls,
    private readonly clock: Clock,
  ) {}

  /** `nonce` allows the styles of the screen in its `Content-Security-Policy`. */
  async render(state: LinkState): Promise<{ status: number; html: string; nonce: string }> {
    const nonce = randomBytes(16).toString('base64url');
    const [first] = 'alerts' in state ? state.alerts : [];
    const graph = first === undefined ? null : await this.loadGraph(first);
    const { status, html } = renderConfirmationScreen(state, {
      externalUrl: this.urls.external,
      nonce,
      nowMs: this.clock.nowMs(),
      graph,
      canReassign: this.reassignment.isOffered(state),
    });
    return { status, html, nonce };
  }

  /** Returns null while other graphs are loading, so that whoever has a link cannot keep the datasource busy. */
  private async loadGraph(alert: StoredAlert): Promise<AlertGraph | null> {
    if (this.loadingGraphs >= MAX_LOADING_GRAPHS) return null;
    this.loadingGraphs++;
    try {
      return await this.datasource.loadAlertGraph(alert);
    } finally {
      this.loadingGraphs--;
    }
  }
}
