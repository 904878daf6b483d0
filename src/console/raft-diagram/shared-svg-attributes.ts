/** Helpers shared by the servers, messages and logs in the diagram. */
import type { SVGAttributes } from 'preact';

const COLOURS = 8;

/**
 * Returns the CSS class that colors a term. The colors repeat every eight terms, so the diagram
 * always shows the term number as well.
 */
export function termClass(term: number | undefined): string {
  return term === undefined || term === 0 ? 'raft-term-none' : `raft-term-${term % COLOURS}`;
}

/**
 * Attributes that make an SVG shape a keyboard-accessible button. The shape overlays the element
 * that it represents, and has no text of its own.
 */
export function pressable<E extends SVGElement>(
  press: (() => void) | undefined,
  label: string,
): SVGAttributes<E> {
  if (press === undefined) return {};
  return {
    role: 'button',
    // Use `tabindex` rather than `tabIndex`, because attribute names are case-sensitive on SVG
    // elements.
    tabindex: 0,
    'aria-label': label,
    onClick: press,
    onKeyDown: (event: KeyboardEvent) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      press();
    },
  };
}
