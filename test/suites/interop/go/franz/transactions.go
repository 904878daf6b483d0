package main

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kgo"

	"flotilla/interop/lines"
)

// A GroupTransactSession commits the offsets of the polled records as part of the transaction.
// After an abort, it rewinds to the committed offsets.
var sessions = map[string]*kgo.GroupTransactSession{}

func sessionOf(args lines.Args) (*kgo.GroupTransactSession, error) {
	if session := sessions[args.Producer]; session != nil {
		return session, nil
	}
	// A session requires a consumer group, even if it does not consume anything.
	group, input := args.Producer, args.Topic
	if args.Group != "" {
		group, input = args.Group, args.Input
	}
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(brokers...), kgo.FetchMaxWait(fetchWait),
		kgo.TransactionalID(args.TransactionalID), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ConsumerGroup(group), kgo.ConsumeTopics(input))
	sessions[args.Producer] = session
	return session, err
}

func beginTransaction(args lines.Args) (any, error) {
	session, err := sessionOf(args)
	if err != nil {
		return nil, err
	}
	if args.Group != "" {
		if err := poll(session.Client(), 1, func(*kgo.Record) error { return nil }); err != nil {
			return nil, err
		}
	}
	if err := session.Begin(); err != nil {
		return nil, err
	}
	var records []*kgo.Record
	for partition, value := range args.Values {
		records = append(records, &kgo.Record{Topic: args.Topic, Partition: int32(partition), Value: []byte(value)})
	}
	within, cancel := background()
	defer cancel()
	return nil, session.ProduceSync(within, records...).FirstErr()
}

func endTransaction(args lines.Args) (any, error) {
	within, cancel := background()
	defer cancel()
	committed, err := sessions[args.Producer].End(within, kgo.TransactionEndTry(args.Commit))
	if err == nil && committed != args.Commit {
		err = errors.New("the session has aborted instead")
	}
	return nil, err
}

func closeProducer(args lines.Args) (any, error) {
	sessions[args.Producer].Close()
	return nil, nil
}

// readCommitted also fetches the transaction markers, because they are the only way to tell that
// the consumer's position has reached the end offset.
func readCommitted(args lines.Args) (any, error) {
	consumer, err := client(kgo.ConsumePartitions(from(args.Topic, kgo.NewOffset().AtStart())),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords())
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	within, cancel := background()
	defer cancel()
	values := []string{}
	for position := int64(0); position < args.End; {
		fetches := consumer.PollFetches(within)
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		for _, record := range fetches.Records() {
			position = record.Offset + 1
			if !record.Attrs.IsControl() {
				values = append(values, string(record.Value))
			}
		}
	}
	return values, nil
}
