import { settle } from '@tocsin/common/testing/fake-clock';
import { type LiveFeedService } from '../live-feed.service';

/** A client and the events that it received. */
export class EventClient {
  text = '';
  hasEnded = false;

  static async open(feed: LiveFeedService, lastId: string | null = null): Promise<EventClient> {
    const client = new EventClient();
    const stream = await feed.open(lastId);
    void (async () => {
      for await (const text of stream?.texts ?? []) client.text += text;
      client.hasEnded = true;
    })();
    await settle();
    client.close = () => stream?.close();
    return client;
  }

  close: () => void = () => undefined;

  /** The events since the last call. */
  events(): [name: string, data: Record<string, unknown>][] {
    const found = [...this.text.matchAll(/event: (.*)\ndata: (.*)\n/g)];
    this.text = '';
    return found.map(([, name = '', data = '']) => [name, JSON.parse(data) as Record<string, unknown>]);
  }

  /** The data of the `changes` events since the last call. */
  changes(): Record<string, unknown>[] {
    return this.events().flatMap(([name, data]) => (name === 'changes' ? [data] : []));
  }

  get isReady(): boolean {
    return this.text.includes('event: ready');
  }

  /** ID of the last event. */
  get id(): string {
    return [...this.text.matchAll(/^id: (.*)$/gm)].at(-1)?.[1] ?? '';
  }
}
