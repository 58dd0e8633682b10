import { autocompletion, closeBrackets } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { bracketMatching, HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorState, Prec } from '@codemirror/state';
import { EditorView, keymap, placeholder } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { Button } from '@mantine/core';
import { PromQLExtension } from '@prometheus-io/codemirror-promql';
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import { apiUrl } from '../../api/request';
import classes from './query.module.css';

interface Props {
  /** The expression to show. When this prop changes, it replaces the editor's text. */
  readonly expr: string;
  readonly onRun: (expr: string) => void;
}

/** Renders a PromQL editor with completion and linting. Enter runs the expression, and Shift+Enter adds a line. */
export function ExpressionEditor({ expr, onRun }: Props) {
  const place = useRef<HTMLDivElement>(null);
  const editor = useRef<EditorView>(null);
  const [firstExpr] = useState(expr);
  const handleRun = useEffectEvent(onRun);
  const run = (): void => onRun(editor.current?.state.doc.toString().trim() ?? '');
  useEffect(() => {
    const view = openEditor(place.current!, firstExpr, handleRun);
    editor.current = view;
    view.focus();
    return () => view.destroy();
  }, [firstExpr]);
  useEffect(() => {
    const { state } = editor.current!;
    if (state.doc.toString().trim() === expr) return;
    editor.current?.dispatch({ changes: { from: 0, to: state.doc.length, insert: expr } });
  }, [expr]);
  return (
    <div className={classes.input}>
      <div className={classes.editor} ref={place} />
      <Button variant="filled" size="xs" onClick={run}>
        Run
      </Button>
    </div>
  );
}

function openEditor(parent: HTMLElement, text: string, onRun: (expr: string) => void): EditorView {
  const api = apiUrl('tocsin/v1').href;
  const promql = new PromQLExtension().setComplete({ remote: { url: api, apiPrefix: '/metrics', httpMethod: 'GET' } });
  const run = ({ state }: EditorView): boolean => {
    onRun(state.doc.toString().trim());
    return true;
  };
  const extensions = [
    history(),
    closeBrackets(),
    bracketMatching(),
    autocompletion({ icons: false }),
    // High precedence, but below that of the completion list, where Enter accepts a suggestion.
    Prec.high(keymap.of([{ key: 'Enter', run }])),
    keymap.of([...defaultKeymap, ...historyKeymap]),
    promql.asExtension(),
    syntaxHighlighting(colors),
    EditorView.lineWrapping,
    EditorView.cspNonce.of(document.querySelector<HTMLMetaElement>('meta[name="style-nonce"]')?.content ?? ''),
    EditorView.contentAttributes.of({ 'aria-label': 'PromQL expression' }),
    placeholder('PromQL expression, such as up'),
  ];
  return new EditorView({ parent, state: EditorState.create({ doc: text, extensions }) });
}

const colors = HighlightStyle.define([
  { tag: [tags.keyword, tags.operatorKeyword, tags.modifier], color: 'var(--accent)' },
  { tag: tags.function(tags.variableName), color: 'var(--accent)' },
  { tag: [tags.string, tags.labelName], color: 'var(--good)' },
  { tag: [tags.number], color: 'var(--warning)' },
  { tag: tags.comment, color: 'var(--ink-2)' },
  { tag: tags.invalid, color: 'var(--critical)' },
]);
