/** The page at `#/topics/NAME`, which shows a topic's records, partitions and settings. */
import { countOf } from '../../base/format-units.ts';
import { Show } from '../components/states.tsx';
import { Tabs } from '../components/tabs.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { Messages } from '../messages/topic-records-tab.tsx';
import { bytes } from '../format-values.ts';
import { CompactedBadge } from '../topics/compacted-badge.tsx';
import { contentsOf, messagesIn } from '../topics/contents.ts';
import { Partitions } from '../topics/partitions-table.tsx';
import { ProtectedBadge } from '../topics/protected-badge.tsx';
import { protectionIn } from '../../model/protection.ts';
import { ReadBy, ReadersTable, useReaders, type Readers } from '../topics/readers.tsx';
import { Scheduled } from '../topics/scheduled-records.tsx';
import { Settings } from '../topics/topic-settings-view.tsx';
import type { TopicView } from '../topics/response-types.ts';
import { TopicActions } from '../topics/topic-actions.tsx';
import { BlockingTransactions } from '../transactions/blocking-transactions.tsx';
import { leaderlessIn } from '../../record/keyless-partition.ts';

export function Topic({ topic: name }: { readonly topic: string }) {
  const view = useView<TopicView>(`/v1/topics/${encodeURIComponent(name)}`);
  const readers = useReaders(name);
  const { error, value: topic } = view.value;
  const isGone = error?.name === 'UNKNOWN_TOPIC_OR_PARTITION' || error?.name === 'INVALID_REQUEST';
  return (
    <>
      <header class="topic-head">
        <div>
          <h1>
            <UserText text={name} />
          </h1>
          {!isGone && topic !== undefined && (
            <p class="quiet">
              {protectionIn(topic.configs) !== undefined && (
                <>
                  <ProtectedBadge />{' '}
                </>
              )}
              {topic.isCompacted && (
                <>
                  <CompactedBadge />{' '}
                </>
              )}
              {sumOf(topic)}
              <ReadBy readers={readers} />
            </p>
          )}
        </div>
        {!isGone && topic?.isInternal === false && (
          // The topic might be deleted and recreated under the same name while a dialog is open.
          // Using the topic id as the `key` resets this component when that happens.
          <TopicActions key={topic.topicId} topic={topic} />
        )}
      </header>
      {!isGone && topic?.isInternal === false && <BlockingTransactions topic={name} />}
      {isGone ? (
        <div class="state">
          {topic === undefined
            ? 'There is no topic with this name.'
            : 'This topic has been deleted.'}
          <a href="#/topics">All topics</a>
        </div>
      ) : (
        <Show view={view}>{(shown) => <TopicTabs topic={shown} readers={readers} />}</Show>
      )}
    </>
  );
}

function TopicTabs({ topic, readers }: { readonly topic: TopicView; readonly readers: Readers }) {
  const { name, partitions, allowed } = topic;
  return (
    <section>
      <Tabs
        label="Topic sections"
        tabs={[
          {
            id: 'messages',
            label: 'Records',
            content: () => (
              <Messages
                key={`${topic.topicId} ${partitions.length}`}
                topic={name}
                partitionCount={partitions.length}
                leaderless={leaderlessIn(partitions)}
                allowed={allowed}
                offsets={partitions}
              />
            ),
          },
          { id: 'partitions', label: 'Partitions', content: () => <Partitions topic={topic} /> },
          {
            id: 'groups',
            label: 'Groups',
            content: () => <ReadersTable topic={name} readers={readers} />,
          },
          { id: 'scheduled', label: 'Scheduled', content: () => <Scheduled topic={topic} /> },
          { id: 'settings', label: 'Settings', content: () => <Settings topic={topic} /> },
        ]}
      />
    </section>
  );
}

function sumOf(topic: TopicView): string {
  const contents = contentsOf(topic);
  const parts = [
    ...(contents.records === null ? [] : [messagesIn(contents)]),
    bytes(contents.sizeBytes),
    countOf(topic.partitions.length, 'partition'),
  ];
  return parts.join(' · ');
}
