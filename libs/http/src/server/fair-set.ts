import { getOrAdd } from '@tocsin/common/collections';

/** A set of limited size in which one client cannot displace the items of clients that have fewer. */
export class FairSet<Item> {
  /** The items of each client, oldest first. */
  private readonly itemsByClient = new Map<string, Set<Item>>();
  private readonly clientByItem = new Map<Item, string>();

  constructor(private readonly maxSize: number) {}

  /**
   * Adds an item. If the set is then too large, removes and returns the oldest item of the client that has the most.
   */
  add(item: Item, client: string): Item | null {
    this.clientByItem.set(item, client);
    getOrAdd(this.itemsByClient, client, () => new Set()).add(item);
    if (this.clientByItem.size <= this.maxSize) return null;
    const largest = this.itemsByClient.values().reduce((a, b) => (b.size > a.size ? b : a));
    const [oldest = item] = largest;
    this.delete(oldest);
    return oldest;
  }

  /** Removes an item, and returns whether the set had it. */
  delete(item: Item): boolean {
    const client = this.clientByItem.get(item);
    if (client === undefined) return false;
    this.clientByItem.delete(item);
    const items = this.itemsByClient.get(client);
    items?.delete(item);
    if (items?.size === 0) this.itemsByClient.delete(client);
    return true;
  }

  /** Picks the next client in round-robin order, and returns its items, oldest first, without removing them. */
  takeTurn(): Item[] {
    const [first] = this.itemsByClient;
    if (first === undefined) return [];
    const [client, items] = first;
    this.itemsByClient.delete(client);
    this.itemsByClient.set(client, items);
    return [...items];
  }
}

/** Returns the key that identifies a client by IP address. For IPv6 it is the /64 prefix, as one host can own a /64. */
export function toClientKey(address: string): string {
  if (!address.includes(':') || address.includes('.')) return address;
  const [head = [], tail = []] = address.split('::').map((part) => (part === '' ? [] : part.split(':')));
  const zeros = Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0');
  return [...head, ...zeros, ...tail].slice(0, 4).join(':');
}
