import { Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { HealthProblem } from '@tocsin/api/health';
import { useAccess } from '../../access/use-access';
import { requestChange } from '../../api/request';
import { useAddress } from '../../browser/use-address';
import { ProblemRow, Rows } from '../../components/card';
import { LinkButton } from '../../components/link-button';
import { showFailure } from '../../components/toast';
import { HealthSentence } from './health-text';
import { CHECKS } from './health-view';
import { HEALTH_PATH } from './use-health';

/** Lists why checks fail, each with the action that helps. */
export function ProblemRows({ problems }: { problems: readonly HealthProblem[] }) {
  return (
    <Rows label="Problems">
      {problems.map((problem) => (
        <HealthProblemRow key={JSON.stringify([problem.title, problem.setup && problem.detail])} problem={problem} />
      ))}
    </Rows>
  );
}

function HealthProblemRow({ problem: { check, status, title, detail, sender } }: { problem: HealthProblem }) {
  const { href, linkText } = CHECKS[check];
  const [screen] = useAddress().path;
  const row = { tone: status, title, detail: <HealthSentence text={detail} /> };
  // A link to the screen that is already open would do nothing.
  if (href === `#/${screen}`) return <ProblemRow {...row} />;
  return (
    <ProblemRow {...row} href={href}>
      {sender !== undefined && <ForgetButton sender={sender} />}
      <LinkButton className="for-desktop" size="xs" href={href}>
        {linkText}
      </LinkButton>
    </ProblemRow>
  );
}

/** Lets an admin remove a sender that was shut down on purpose. */
function ForgetButton({ sender }: { sender: string }) {
  const { isAdmin } = useAccess();
  const queries = useQueryClient();
  const forget = useMutation({
    mutationFn: () => requestChange(`tocsin/v1/senders/${encodeURIComponent(sender)}`, 'DELETE'),
    onSuccess: () => queries.invalidateQueries({ queryKey: [HEALTH_PATH] }),
    onError: (error) => showFailure('forget sender', `Could not forget ${sender}: ${error.message}`),
  });
  if (!isAdmin) return null;
  return (
    <Button
      variant="subtle"
      size="xs"
      aria-label={`Forget ${sender}`}
      title="Stop expecting alerts from this sender, until it sends again"
      loading={forget.isPending}
      onClick={() => forget.mutate()}
    >
      Forget
    </Button>
  );
}
