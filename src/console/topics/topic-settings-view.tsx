import { Badge } from '../components/badge.tsx';
import { Explanation } from '../components/setting-description.tsx';
import { Failure } from '../components/states.tsx';
import { ChangeSetting } from './change-setting-dialog.tsx';
import { settingText } from './format-setting-value.ts';
import type { TopicView } from './response-types.ts';

type Setting = NonNullable<TopicView['configs']>[number];

export function Settings({ topic }: { readonly topic: TopicView }) {
  const { configs, configsRefusal } = topic;
  if (configs === null) {
    const message = configsRefusal ?? 'The settings are not known.';
    return <Failure error={{ name: 'TOPIC_AUTHORIZATION_FAILED', message }} />;
  }
  return (
    <>
      <SettingList topic={topic} settings={configs.filter(({ hasEffect }) => hasEffect)} />
      <details class="other-settings">
        <summary>Kafka settings that have no effect here</summary>
        <SettingList topic={topic} settings={configs.filter(({ hasEffect }) => !hasEffect)} />
      </details>
    </>
  );
}

const ORIGINS = {
  topic: 'this topic',
  broker: 'broker default',
  default: 'default',
} as const;

function SettingList({
  topic,
  settings,
}: {
  readonly topic: TopicView;
  readonly settings: readonly Setting[];
}) {
  return (
    <dl class="settings">
      {settings.map((setting) => (
        <div key={setting.name}>
          <dt>
            <code>{setting.name}</code>
          </dt>
          <dd>
            <SettingValue {...{ topic, setting }} />
            <p class="quiet">
              <Explanation text={setting.documentation} />
            </p>
          </dd>
        </div>
      ))}
    </dl>
  );
}

function SettingValue({
  topic,
  setting,
}: {
  readonly topic: TopicView;
  readonly setting: Setting;
}) {
  const { name, value, source, synonyms } = setting;
  const text = settingText(name, value);
  const inherited = synonyms?.find((one) => one.source !== 'topic');
  return (
    <div class="setting-value">
      <strong>{text === '' ? 'none' : text}</strong>
      {text !== value && /\d/.test(value) && <code>{value}</code>}
      <Badge tone={source === 'topic' ? 'accent' : 'plain'}>{ORIGINS[source]}</Badge>
      {source === 'topic' && inherited !== undefined && (
        <span class="quiet">default {settingText(name, inherited.value)}</span>
      )}
      {setting.hasEffect && (
        <ChangeSetting
          {...{ topic, name, value }}
          inherited={inherited?.value ?? value}
          isOwn={source === 'topic'}
        />
      )}
    </div>
  );
}
