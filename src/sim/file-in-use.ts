/**
 * Simulates the file operations that Windows rejects but POSIX allows:
 *
 * - A rename (MoveFileExW) cannot replace an open file or any directory.
 * - A directory cannot be renamed while it contains an open file.
 * - An open file cannot be deleted. On real Windows, the deleted file can keep its name until its
 * last handle is closed (before libuv 1.49, or on file systems without POSIX deletes). `NodeDisk`
 * does not treat the deletion as complete until then.
 *
 * An open file can still be opened again, truncated and renamed, because libuv opens files with
 * read, write and delete sharing.
 *
 * Windows also cannot sync a directory. The effects of a power loss on NTFS are not simulated.
 */
import { DiskFault } from '../platform/disk.ts';
import type { TreeNode } from './disk-tree.ts';

export class FileInUse extends DiskFault {
  constructor(path: string) {
    super('not-permitted', path, `${path} is in use`);
  }
}

export function checkRename(
  from: { readonly path: string; readonly node: TreeNode },
  to: { readonly path: string; readonly node: TreeNode | undefined },
  open: ReadonlySet<TreeNode>,
): void {
  if (from.node.kind === 'directory' && hasOpenFile(from.node, open)) {
    throw new FileInUse(from.path);
  }
  if (to.node?.kind === 'directory') {
    throw new DiskFault('not-permitted', to.path, `${to.path} is a directory`);
  }
  if (to.node !== undefined && open.has(to.node)) throw new FileInUse(to.path);
}

function hasOpenFile(node: TreeNode, open: ReadonlySet<TreeNode>): boolean {
  if (node.kind === 'file') return open.has(node);
  return node.list().some(([, child]) => hasOpenFile(child, open));
}
