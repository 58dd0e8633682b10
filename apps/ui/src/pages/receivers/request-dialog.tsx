import type { FailedNotificationDetail, WebhookRequest } from '@tocsin/api/receivers';
import { parseJson } from '@tocsin/common/json';
import { useApi } from '../../api/request';
import { CopyTextButton } from '../../components/copy-text-button';
import { Dialog } from '../../components/dialog';
import dialog from '../../components/dialog.module.css';
import { NotLoaded } from '../../components/states';
import classes from './request-dialog.module.css';

/** Shows the request that a webhook didn't accept. `path` is the failed notification's path in the API. */
export function RequestDialog({ path, onClose }: { path: string; onClose: () => void }) {
  // A later failure of the group has the same path, so a cached response could show the wrong request.
  const query = useApi<FailedNotificationDetail>(path, { gcTime: 0 });
  const { data } = query;
  return (
    <Dialog title="Failed request" isWide onClose={onClose}>
      {data === undefined ? <NotLoaded query={query} /> : <p className={classes.fact}>Error: {data.error}</p>}
      {data?.request && <RequestDetails request={data.request} />}
      {data && !data.request && (
        <p className={dialog.note}>
          No body is stored. Either no request was made, or newer failures have displaced it.
        </p>
      )}
    </Dialog>
  );
}

function RequestDetails({ request }: { request: WebhookRequest }) {
  const { messageId, body, totalBytes, isTruncated, isRedacted } = request;
  const json = parseJson(body);
  return (
    <>
      <p className={classes.fact}>
        Message ID: <code>{messageId}</code>
      </p>
      {isTruncated && (
        <p className={dialog.note}>The body is cut off. The request had {totalBytes.toLocaleString('en-US')} bytes.</p>
      )}
      {isRedacted && <p className={dialog.note}>Secrets and signed links are redacted.</p>}
      <pre className={classes.body} role="region" aria-label="Body" tabIndex={0}>
        {json === undefined ? body : JSON.stringify(json, null, 2)}
      </pre>
      <div className={dialog.buttons}>
        <CopyTextButton size="sm" text={body}>
          Copy body
        </CopyTextButton>
        <CopyTextButton size="sm" text={messageId}>
          Copy message ID
        </CopyTextButton>
      </div>
    </>
  );
}
