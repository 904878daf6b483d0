'use client';
import { Kafka } from 'flotilla-client/light';
import { useEffect, useState } from 'react';

export function Latest({ broker }) {
  const [text, setText] = useState('waiting');
  useEffect(() => {
    void (async () => {
      const records = new Kafka({ brokers: [broker] }).read('demo', { since: '1h' });
      for await (const { value } of records) setText(`read ${value}`);
    })();
  }, [broker]);
  return <p>{text}</p>;
}
