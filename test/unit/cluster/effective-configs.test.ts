// Goal: Kafka's tools find a broker's settings under Kafka's names, with their effective values.
// Method: handwritten configurations.
import { describe, expect, it } from 'vitest';
import { describeBrokerConfig } from '../../../src/cluster/effective-configs.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { BrokerAddresses } from '../../../src/model/advertised-listeners.ts';

const ADDRESSES: BrokerAddresses = {
  host: 'here',
  httpPort: 8081,
  listeners: [
    { door: 'http', name: 'HTTP', host: 'here', port: 8081 },
    { door: 'kafka', name: 'PLAINTEXT', host: 'outside.example.org', port: 19_092 },
  ],
};

function described(settings: Readonly<Record<string, unknown>>, copyRate?: number) {
  const config = resolveBrokerConfig([{ origin: 'broker.yaml', settings }]);
  const entries = describeBrokerConfig(config, {
    nodeId: nodeId(7),
    registered: ADDRESSES,
    copyRate,
  });
  return (name: string) => entries.find((entry) => entry.name === name)!;
}

describe('the settings of a broker', () => {
  it("have the names that Kafka's tools expect", () => {
    const config = described({ 'kafka.port': 9092, 'data.dir': '/data', 'broker.rack': 'b' });
    expect(config('broker.id')).toMatchObject({ value: '7', source: 'broker' });
    expect(config('log.dirs')).toMatchObject({ value: '/data', source: 'broker' });
    expect(config('broker.rack')).toMatchObject({ value: 'b', source: 'broker' });
    expect(config('listeners').value).toBe('PLAINTEXT://127.0.0.1:9092');
    expect(config('advertised.listeners').value).toBe('PLAINTEXT://outside.example.org:19092');
  });

  it('show the replication throttle rate that was set at run time instead of the configured one', () => {
    const name = 'leader.replication.throttled.rate';
    expect(described({ [name]: 5 })(name)).toMatchObject({ value: '5' });
    expect(described({ [name]: 5 }, 1000)(name)).toMatchObject({ value: '1000', source: 'broker' });
  });

  it('show no Kafka listener if none is configured', () => {
    expect(described({})('listeners')).toMatchObject({ value: '', source: 'default' });
  });

  it('omit the query string of the JWKS endpoint URL, because it may contain a secret', () => {
    const name = 'sasl.oauthbearer.jwks.endpoint.url';
    const { value, synonyms } = described({ [name]: 'https://login.example.org/keys?api_key=x' })(
      name,
    );
    expect([value, synonyms!.map((one) => one.value)]).toEqual([
      'https://login.example.org/keys',
      ['https://login.example.org/keys'],
    ]);
  });

  it('list both the configured value and the default as config synonyms', () => {
    const config = described({ 'num.partitions': 4 });
    expect(config('num.partitions').synonyms).toEqual([
      { name: 'num.partitions', value: '4', source: 'broker' },
      { name: 'num.partitions', value: '1', source: 'default' },
    ]);
    expect(config('min.insync.replicas').synonyms).toEqual([
      { name: 'min.insync.replicas', value: '1', source: 'default' },
    ]);
  });
});
