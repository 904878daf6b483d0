package main

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"flotilla/interop/lines"
)

func consumeShared(args lines.Args) (any, error) {
	consumer, err := client(kgo.ShareGroup(args.Group), kgo.ConsumeTopics(args.Topic))
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	var deliveries []string
	err = poll(consumer, args.Count, func(record *kgo.Record) error {
		deliveries = append(deliveries, fmt.Sprintf("%s %d", record.Value, record.DeliveryCount()))
		switch string(record.Value) {
		case args.Released:
			record.Ack(kgo.AckRelease)
		case args.Rejected:
			record.Ack(kgo.AckReject)
		default:
			record.Ack(kgo.AckAccept)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	within, cancel := background()
	defer cancel()
	return deliveries, consumer.FlushAcks(within)
}
