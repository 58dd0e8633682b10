import { useAccess } from '../../access/use-access';
import { getUserName } from '../../browser/local-storage';
import { useAddress } from '../../browser/use-address';
import { EmptyState, LoadError, Loading } from '../../components/states';
import { createSilenceFormFromUrl, draftFromSilence, withRequiredMatchers } from './silence-draft';
import { SilenceForm } from './silence-form';
import { SilenceList } from './silence-list';
import { useSilence } from './use-silences';

/** Renders the list for `#/silences[/<id>]`, and the form for `#/silences/new` and `#/silences/<id>/edit|recreate`. */
export default function SilencesPage() {
  const { path, params } = useAddress();
  const [, id, action] = path;
  const { isLoading, mayRespond, me } = useAccess();
  if (id === undefined) return <SilenceList openId="" />;
  const isForm = id === 'new' || action === 'edit' || action === 'recreate';
  // The form takes its first values from the login.
  if (isForm && isLoading) return <Loading />;
  if (isForm && !mayRespond) return <EmptyState title="You can't create or change silences" />;
  const author = getUserName();
  if (id === 'new') {
    const createDraft = () => withRequiredMatchers(createSilenceFormFromUrl(params, author), me?.only ?? null);
    return <SilenceForm key={JSON.stringify(params)} createDraft={createDraft} />;
  }
  if (isForm) {
    return <ExistingSilenceForm id={id} isNew={action === 'recreate'} author={author} />;
  }
  return <SilenceList openId={id} />;
}

/** Edits a silence, or creates a new one like it. */
function ExistingSilenceForm({ id, isNew, author }: { id: string; isNew: boolean; author: string }) {
  const { silence, error, refetch } = useSilence(id);
  if (silence !== undefined) {
    return <SilenceForm key={`${id} ${isNew}`} createDraft={() => draftFromSilence(silence, isNew, author)} />;
  }
  if (!error) return <Loading />;
  return <LoadError title={`Could not load silence ${id}`} error={error} retry={refetch} />;
}
