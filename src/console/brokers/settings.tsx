import { useSignal } from '@preact/signals';
import type { BrokerSetting } from '../../api/views/brokers.ts';
import { countOf } from '../../base/format-units.ts';
import { Badge } from '../components/badge.tsx';
import { Explanation } from '../components/setting-description.tsx';
import { Show } from '../components/states.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import type { Shown } from '../response-types.ts';
import { settingText } from '../topics/format-setting-value.ts';

type Setting = Shown<BrokerSetting>;

export function BrokerSettings({ nodeId }: { readonly nodeId: string }) {
  const view = useView<{ readonly settings: readonly Setting[] }>(
    `/v1/brokers/${nodeId}/settings`,
    5000,
  );
  const filter = useSignal('');
  return (
    <Show view={view}>
      {({ settings }) => {
        const shown = matching(settings, filter.value);
        const set = shown.filter(({ source }) => source === 'broker');
        return (
          <>
            <div class="table-tools">
              <input
                type="search"
                aria-label="Filter: settings"
                placeholder="Filter"
                value={filter.value}
                onInput={({ currentTarget }) => (filter.value = currentTarget.value)}
              />
              <span class="quiet" role="status">
                {countOf(set.length, 'setting')} overridden,{' '}
                {countOf(shown.length - set.length, 'default')}
              </span>
            </div>
            <p class="quiet">
              To change a setting, edit the broker's configuration file and restart the broker.
            </p>
            <dl class="settings">
              {[...set, ...shown.filter(({ source }) => source !== 'broker')].map((setting) => (
                <SettingRow key={setting.name} setting={setting} />
              ))}
            </dl>
          </>
        );
      }}
    </Show>
  );
}

/**
 * Returns the settings that match every word of the filter. It searches the name, value and
 * documentation, so that users can find a setting without knowing its name.
 */
function matching(settings: readonly Setting[], filter: string): readonly Setting[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  return settings.filter(({ name, value, documentation }) => {
    const text = `${name} ${value} ${documentation}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

/** Formats only durations, sizes and rates. Ports and ids are shown as they are. */
function textOf(name: string, value: string): string {
  return /\.(?:ms|bytes|rate)$/.test(name) ? settingText(name, value) : value;
}

function SettingRow({ setting }: { readonly setting: Setting }) {
  const { name, value, source, synonyms, documentation, changesAtRunTime } = setting;
  const text = textOf(name, value);
  const before = synonyms?.find((one) => one.source === 'default');
  const isSet = source === 'broker';
  return (
    <div>
      <dt>
        <code>{name}</code>
      </dt>
      <dd>
        <div class="setting-value">
          <strong>{text === '' ? 'none' : <UserText text={text} />}</strong>
          {text !== value && /\d/.test(value) && <code>{value}</code>}
          <Badge tone={isSet ? 'accent' : 'plain'}>{isSet ? 'overridden' : 'default'}</Badge>
          {isSet && before !== undefined && before.value !== value && (
            <span class="quiet">default {textOf(name, before.value)}</span>
          )}
          {changesAtRunTime && (
            <Badge title="Kafka's admin tools can change this setting without a restart">
              dynamic
            </Badge>
          )}
        </div>
        <p class="quiet">
          <Explanation text={documentation} />
        </p>
      </dd>
    </div>
  );
}
