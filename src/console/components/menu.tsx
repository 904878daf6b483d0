import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { BlockedReason } from '../broker-client/permission-denied-reasons.ts';
import { Button } from './button.tsx';

interface MenuItem {
  readonly label: string;
  readonly isDestructive?: boolean;
  readonly whyNot: BlockedReason | undefined;
  readonly onSelect: () => void;
}

/**
 * A button that reveals rare or destructive actions. Tab moves through them. Escape closes the
 * menu, and so does a click or the focus outside it.
 */
export function Menu({
  label,
  items,
}: {
  readonly label: string;
  readonly items: readonly MenuItem[];
}) {
  const isOpen = useSignal(false);
  const menu = useRef<HTMLDivElement>(null);
  const toggle = useRef<HTMLButtonElement>(null);
  // A dialog returns the focus to where it was, so it must not be on an item that disappears.
  const close = (): void => {
    isOpen.value = false;
    toggle.current!.focus();
  };
  useEffect(() => {
    const closeIfOutside = ({ target }: Event): void => {
      if (!menu.current?.contains(target as Node)) isOpen.value = false;
    };
    const events = ['pointerdown', 'focusin'];
    for (const name of events) addEventListener(name, closeIfOutside);
    return () => events.forEach((name) => removeEventListener(name, closeIfOutside));
  }, []);
  return (
    <div
      ref={menu}
      class="menu"
      onKeyDown={({ key, target }) => {
        // An unavailable item shows its reason in a dialog, which handles Escape itself.
        if (key === 'Escape' && (target as Element).closest('dialog') === null) close();
      }}
    >
      <button
        ref={toggle}
        type="button"
        class="button"
        aria-expanded={isOpen.value}
        onClick={() => (isOpen.value = !isOpen.value)}
      >
        {label}
      </button>
      {isOpen.value && (
        <ul>
          {items.map((item) => (
            <li key={item.label} class={item.isDestructive ? 'destructive' : undefined}>
              <Button
                whyNot={item.whyNot}
                onClick={() => {
                  close();
                  item.onSelect();
                }}
              >
                {item.label}
              </Button>
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
