import { Button } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { request, requestChange } from '../../api/request';
import { navigate } from '../../browser/use-address';
import { Card, Item, Row, Rows } from '../../components/card';
import { BellIcon, EyeIcon, SendIcon } from '../../components/icons';
import { showFailure } from '../../components/toast';
import { Mark } from '../../components/tones';

/** Renders the three things to try after starting the quick start. */
export function FirstSteps() {
  const test = useMutation({
    mutationFn: sendTestAlert,
    onError: ({ message }) => showFailure('test alert', `Could not send the test alert: ${message}`),
  });
  return (
    <Card title="First steps">
      <Rows>
        <Row>
          <Item
            lead={
              <Mark tone="accent">
                <BellIcon />
              </Mark>
            }
            title="Send a test alert"
            detail="Watch it arrive and be notified."
          />
          <Button variant="filled" loading={test.isPending} onClick={() => test.mutate()}>
            Send alert
          </Button>
        </Row>
        <Row>
          <Item
            lead={
              <Mark tone="plain">
                <SendIcon />
              </Mark>
            }
            title="Connect a real receiver"
            detail={
              <>
                Restart with <code>--config.file</code>.
              </>
            }
          />
        </Row>
        <Row>
          <Item
            lead={
              <Mark tone="plain">
                <EyeIcon />
              </Mark>
            }
            title="Explore the demo"
            detail={
              <>
                Run <code>tocsin demo</code> as shown in the terminal.
              </>
            }
          />
        </Row>
      </Rows>
    </Card>
  );
}

/** Posts an alert, and opens its panel. It has a new ID, because an identical alert wouldn't be notified again. */
async function sendTestAlert(): Promise<void> {
  const labels = { alertname: 'HelloTocsin', id: String(Date.now()) };
  const annotations = { summary: 'This is a test alert. Its notification is printed in the terminal.' };
  await requestChange('v2/alerts', 'POST', [{ labels, annotations }]);
  const query = new URLSearchParams({ filter: `id="${labels.id}"` });
  const [alert] = await request<{ fingerprint: string }[]>(`v2/alerts?${query}`);
  if (alert !== undefined) navigate(['alerts'], [['alert', alert.fingerprint]]);
}
