import type { ListNode, Node, Tree } from '../ast';
import type { Context } from './context';

/** The replacements of nodes in one template for one start context. */
type Edits = Map<Node, Node>;

/** The results of walking the templates, by mangled template name. */
export class Findings {
  /** The end contexts of templates that were walked or are being walked. */
  readonly outputs: Map<string, Context>;
  readonly called = new Set<string>();
  private readonly trees = new Map<string, Tree>();
  private readonly edits = new Map<string, Edits>();

  constructor(outputs: ReadonlyMap<string, Context> = new Map()) {
    this.outputs = new Map(outputs);
  }

  /** Creates results for a trial walk. They start with the known end contexts and do not change this object. */
  trial(): Findings {
    return new Findings(this.outputs);
  }

  /** Adds the results of a trial walk. */
  accept(trial: Findings): void {
    for (const [name, output] of trial.outputs) this.outputs.set(name, output);
    for (const name of trial.called) this.called.add(name);
    for (const [name, tree] of trial.trees) this.trees.set(name, tree);
    for (const [name, edits] of trial.edits) {
      for (const [node, edited] of edits) this.editsOf(name).set(node, edited);
    }
  }

  /** Stores the tree of a mangled name. */
  addTree(name: string, tree: Tree): void {
    this.trees.set(name, tree);
  }

  /** The changes of a template, for adding more. */
  editsOf(name: string): Edits {
    if (!this.edits.has(name)) this.edits.set(name, new Map());
    return this.edits.get(name)!;
  }

  /** The changed templates. */
  editedTrees(): Map<string, Tree> {
    const edit = (name: string, tree: Tree): Tree => ({ ...tree, name, root: editList(tree.root, this.editsOf(name)) });
    return new Map([...this.trees].map(([name, tree]) => [name, edit(name, tree)]));
  }
}

function editList(list: ListNode, edits: Edits): ListNode {
  const nodes = list.nodes.map((node) => {
    if (!('list' in node)) return edits.get(node) ?? node;
    return { ...node, list: editList(node.list, edits), elseList: node.elseList && editList(node.elseList, edits) };
  });
  return { ...list, nodes };
}
