import { cutBefore, NumberList, type ShownLines } from './virtual-scroll-lines.ts';
import { withInvisibleCharacters } from './highlight-invisible-characters.ts';

/** Splits plain text into lines, wrapping those longer than `columns`. */
export function textLines(text: string, columns: number): ShownLines {
  const starts = new NumberList();
  const ends = new NumberList();
  for (let from = 0; from <= text.length;) {
    const newline = text.indexOf('\n', from);
    const end = newline === -1 ? text.length : newline;
    let at = from;
    do {
      const cut = end - at <= columns ? end : cutBefore(text, at + columns);
      starts.push(at);
      ends.push(cut);
      at = cut;
    } while (at < end);
    from = end + 1;
  }
  return {
    count: starts.length,
    line: (index) => withInvisibleCharacters(text.slice(starts.at(index), ends.at(index))),
  };
}
