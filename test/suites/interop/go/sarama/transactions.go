package main

import (
	"fmt"
	"time"

	"github.com/IBM/sarama"

	"flotilla/interop/lines"
)

var producers = map[string]sarama.SyncProducer{}

func producerOf(args lines.Args) (sarama.SyncProducer, error) {
	if producer := producers[args.Producer]; producer != nil {
		return producer, nil
	}
	settings := config()
	settings.Producer.Idempotent = true
	settings.Net.MaxOpenRequests = 1
	settings.Producer.Transaction.ID = args.TransactionalID
	settings.Producer.Partitioner = sarama.NewManualPartitioner
	producer, err := sarama.NewSyncProducer(brokers, settings)
	producers[args.Producer] = producer
	return producer, err
}

func beginTransaction(args lines.Args) (any, error) {
	producer, err := producerOf(args)
	if err != nil {
		return nil, err
	}
	if err := producer.BeginTxn(); err != nil {
		return nil, err
	}
	var messages []*sarama.ProducerMessage
	for partition, value := range args.Values {
		message := sarama.ProducerMessage{Topic: args.Topic, Partition: int32(partition), Value: sarama.StringEncoder(value)}
		messages = append(messages, &message)
	}
	if err := producer.SendMessages(messages); err != nil || args.Group == "" {
		return nil, err
	}
	offsets := map[string][]*sarama.PartitionOffsetMetadata{args.Input: {{Offset: args.Offset, LeaderEpoch: -1}}}
	return nil, producer.AddOffsetsToTxn(offsets, args.Group)
}

func endTransaction(args lines.Args) (any, error) {
	if args.Commit {
		return nil, producers[args.Producer].CommitTxn()
	}
	return nil, producers[args.Producer].AbortTxn()
}

func closeProducer(args lines.Args) (any, error) {
	return nil, producers[args.Producer].Close()
}

// readCommitted returns the expected number of records, plus any others that were fetched with
// them. It cannot stop at the end offset, because sarama does not report the consumer's position.
func readCommitted(args lines.Args) (any, error) {
	settings := config()
	settings.Consumer.IsolationLevel = sarama.ReadCommitted
	consumer, err := sarama.NewConsumer(brokers, settings)
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(args.Topic, 0, sarama.OffsetOldest)
	if err != nil {
		return nil, err
	}
	late := time.AfterFunc(patience, partition.AsyncClose)
	defer late.Stop()
	values := []string{}
	for message := range partition.Messages() {
		if values = append(values, string(message.Value)); len(values) == args.Count {
			partition.AsyncClose()
		}
	}
	if len(values) < args.Count {
		return nil, fmt.Errorf("%d of %d records came", len(values), args.Count)
	}
	return values, nil
}
