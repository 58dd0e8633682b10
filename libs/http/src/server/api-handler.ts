/** An HTTP request that a worker thread answers. */
export interface ApiRequest {
  readonly method: string;
  /** Not decoded, without a route prefix: `/api/v1/query`. */
  readonly path: string;
  /** The query without `?`; '' if there is none. */
  readonly search: string;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** As received: not decompressed. */
  readonly body: Uint8Array;
}

export interface ApiResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
}

/** Never throws for what clients send. `signal`: aborted when the client has closed the connection. */
export type ApiHandler = (request: ApiRequest, signal?: AbortSignal) => ApiResponse | Promise<ApiResponse>;
