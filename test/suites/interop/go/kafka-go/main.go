// The kafka-go client for `npm run suite -- interop`. kafka-go does not send a client software
// name, and has no idempotent or transactional producer.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"

	"flotilla/interop/lines"
)

const (
	patience = 30 * time.Second
	maxWait  = 100 * time.Millisecond
)

var brokers = strings.Split(os.Args[1], ",")

var codecs = map[string]kafka.Compression{"gzip": kafka.Gzip, "snappy": kafka.Snappy, "lz4": kafka.Lz4, "zstd": kafka.Zstd}

// withClient gives the operation a deadline, and a client without cached metadata.
func withClient(run func(context.Context, *kafka.Client, lines.Args) (any, error)) lines.Operation {
	return func(args lines.Args) (any, error) {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		transport := &kafka.Transport{}
		defer transport.CloseIdleConnections()
		return run(ctx, &kafka.Client{Addr: kafka.TCP(brokers...), Transport: transport}, args)
	}
}

func produce(ctx context.Context, client *kafka.Client, args lines.Args) (any, error) {
	corpus, err := lines.Corpus(args.Path)
	if err != nil {
		return nil, err
	}
	writer := &kafka.Writer{
		Addr: client.Addr, Transport: client.Transport, Topic: args.Topic, Balancer: &kafka.Hash{},
		RequiredAcks: kafka.RequireAll, Compression: codecs[args.Codec],
		BatchBytes: int64(args.MaxBytes), BatchTimeout: 20 * time.Millisecond,
	}
	defer writer.Close()
	var messages []kafka.Message
	for _, one := range corpus {
		message := kafka.Message{Key: one.Key, Value: one.Value, Time: time.UnixMilli(one.Timestamp)}
		for _, header := range one.Headers {
			message.Headers = append(message.Headers, kafka.Header{Key: header.Name, Value: header.Value})
		}
		messages = append(messages, message)
	}
	return nil, writer.WriteMessages(ctx, messages...)
}

func newReader(topic, group string) *kafka.Reader {
	return kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, Topic: topic, GroupID: group, MaxWait: maxWait, MaxBytes: 10 << 20})
}

func read(ctx context.Context, _ *kafka.Client, args lines.Args) (any, error) {
	found := map[string][]any{}
	for topic, count := range args.Topics {
		reader := newReader(topic, "")
		for len(found[topic]) < count {
			message, err := reader.ReadMessage(ctx)
			if err != nil {
				reader.Close()
				return nil, fmt.Errorf("%d of %d records of %s came: %w", len(found[topic]), count, topic, err)
			}
			one := lines.Record{Offset: message.Offset, Timestamp: message.Time.UnixMilli(), Key: message.Key, Value: message.Value}
			for _, header := range message.Headers {
				one.Headers = append(one.Headers, lines.Header{Name: header.Key, Value: header.Value})
			}
			found[topic] = append(found[topic], lines.Shown(one))
		}
		reader.Close()
	}
	return found, nil
}

// readFrom leaves MinBytes at 0, so the first response must already have the records.
func readFrom(ctx context.Context, client *kafka.Client, args lines.Args) (any, error) {
	response, err := client.Fetch(ctx, &kafka.FetchRequest{Topic: args.Topic, Offset: args.Offset, MaxBytes: 1 << 20})
	if err != nil {
		return nil, err
	}
	if response.Error != nil || response.HighWatermark <= args.Offset {
		return nil, fmt.Errorf("the high watermark is %d, and the error %v", response.HighWatermark, response.Error)
	}
	for {
		record, err := response.Records.ReadRecord()
		if err != nil {
			return nil, err
		}
		if record.Offset == args.Offset {
			value, err := kafka.ReadAll(record.Value)
			return string(value), err
		}
	}
}

// readToEnd uses the batch API, because only that API reports the consumer's position after a gap
// in the offsets.
func readToEnd(ctx context.Context, _ *kafka.Client, args lines.Args) (any, error) {
	conn, err := kafka.DialLeader(ctx, "tcp", brokers[0], args.Topic, 0)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	offsets := []int64{}
	for position := int64(0); position < args.End; position, _ = conn.Offset() {
		if ctx.Err() != nil {
			return nil, fmt.Errorf("it stands at %d of %d", position, args.End)
		}
		_ = conn.SetReadDeadline(time.Now().Add(patience))
		batch := conn.ReadBatchWith(kafka.ReadBatchConfig{MinBytes: 1, MaxBytes: 1 << 20, MaxWait: maxWait})
		for message, err := batch.ReadMessage(); err == nil; message, err = batch.ReadMessage() {
			offsets = append(offsets, message.Offset)
		}
		if err := batch.Close(); err != nil && !errors.Is(err, kafka.RequestTimedOut) {
			return nil, err
		}
	}
	return offsets, nil
}

func consumeGroup(ctx context.Context, _ *kafka.Client, args lines.Args) (any, error) {
	reader := newReader(args.Topic, args.Group)
	defer reader.Close()
	var values []string
	for len(values) < args.Count {
		// In a group, this also commits the record.
		message, err := reader.ReadMessage(ctx)
		if err != nil {
			return nil, fmt.Errorf("%d of %d records came: %w", len(values), args.Count, err)
		}
		values = append(values, string(message.Value))
	}
	return values, nil
}

func committed(ctx context.Context, client *kafka.Client, args lines.Args) (any, error) {
	partitions := make([]int, args.Partitions)
	for at := range partitions {
		partitions[at] = at
	}
	response, err := client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: args.Group, Topics: map[string][]int{args.Topic: partitions}})
	if err != nil {
		return nil, err
	}
	offsets := make([]int64, args.Partitions)
	for _, one := range response.Topics[args.Topic] {
		offsets[one.Partition] = one.CommittedOffset
	}
	return offsets, response.Error
}

func listGroups(ctx context.Context, client *kafka.Client, _ lines.Args) (any, error) {
	response, err := client.ListGroups(ctx, &kafka.ListGroupsRequest{})
	if err != nil {
		return nil, err
	}
	names := []string{}
	for _, group := range response.Groups {
		names = append(names, group.GroupID)
	}
	return names, response.Error
}

// atLeader gives the operation a connection to the leader of partition 0.
func atLeader(run func(*kafka.Conn, lines.Args) (any, error)) lines.Operation {
	return withClient(func(ctx context.Context, _ *kafka.Client, args lines.Args) (any, error) {
		conn, err := kafka.DialLeader(ctx, "tcp", brokers[0], args.Topic, 0)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		return run(conn, args)
	})
}

func main() {
	write := withClient(produce)
	lines.Serve(map[string]lines.Operation{
		"hello": func(lines.Args) (any, error) {
			version := lines.Version("github.com/segmentio/kafka-go")
			return map[string]any{"version": version, "writes": lines.Codecs, "reads": lines.Codecs}, nil
		},
		"produce": func(args lines.Args) (any, error) {
			if args.Idempotent != nil && *args.Idempotent {
				return nil, lines.Unsupported("it writes no sequences")
			}
			return write(args)
		},
		"read":         withClient(read),
		"readFrom":     withClient(readFrom),
		"readToEnd":    withClient(readToEnd),
		"consumeGroup": withClient(consumeGroup),
		"committed":    withClient(committed),
		"listGroups":   withClient(listGroups),
		"offsets": atLeader(func(conn *kafka.Conn, _ lines.Args) (any, error) {
			low, high, err := conn.ReadOffsets()
			return map[string]int64{"low": low, "high": high}, err
		}),
		"offsetForTime": atLeader(func(conn *kafka.Conn, args lines.Args) (any, error) {
			return conn.ReadOffset(time.UnixMilli(args.Timestamp))
		}),
	})
}
