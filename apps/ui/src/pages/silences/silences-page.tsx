import { getUserName } from '../../browser/local-storage.client';
import { useAddress } from '../../browser/use-address';
import { LoadError, Loading } from '../../components/states';
import { createSilenceFormFromUrl, draftFromSilence } from './silence-draft';
import { SilenceForm } from './silence-form';
import { SilenceList } from './silence-list';
import { useSilence } from './use-silences';

/** Renders the list for `#/silences[/<id>]`, and the form for `#/silences/new` and `#/silences/<id>/edit|recreate`. */
export default function SilencesPage() {
  const { path, params } = useAddress();
  const [, id, action] = path;
  if (id === undefined) return <SilenceList openId="" />;
  const author = getUserName();
  if (id === 'new') {
    return <SilenceForm key={JSON.stringify(params)} createDraft={() => createSilenceFormFromUrl(params, author)} />;
  }
  if (action === 'edit' || action === 'recreate') {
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
