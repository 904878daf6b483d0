// The probe for franz-go (see test/suites/client-faults/probe.ts).
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const pause = time.Second

var ctx = context.Background()

func records(value string) (all []*kgo.Record) {
	for partition := range int32(3) {
		all = append(all, &kgo.Record{Partition: partition, Value: []byte(value)})
	}
	return all
}

func produce(id string, client *kgo.Client) error {
	for count := 0; ; count++ {
		for _, record := range records(fmt.Sprint(id, ":", count)) {
			client.Produce(ctx, record, func(record *kgo.Record, err error) {
				if err == nil {
					fmt.Println(id, "acked", record.Partition, string(record.Value))
				} else {
					fmt.Println(id, "failed", err)
				}
			})
		}
		time.Sleep(pause)
	}
}

func consume(id string, client *kgo.Client) error {
	for {
		fetches := client.PollFetches(ctx)
		fetches.EachError(func(_ string, _ int32, err error) { fmt.Println(id, "log", err) })
		fetches.EachRecord(func(record *kgo.Record) {
			fmt.Println(id, "read", record.Partition, string(record.Value))
		})
	}
}

func transact(id string, client *kgo.Client) error {
	for count := 0; ; count++ {
		time.Sleep(pause)
		if err := client.BeginTransaction(); err != nil {
			fmt.Println(id, "log", err)
			continue
		}
		err := client.ProduceSync(ctx, records(fmt.Sprint(count))...).FirstErr()
		if err == nil {
			time.Sleep(2 * pause)
			err = client.EndTransaction(ctx, kgo.TryCommit)
		}
		if err == nil {
			fmt.Println(id, "committed", count)
			continue
		}
		fmt.Println(id, "log", err)
		fmt.Println(id, "aborted", count)
		if err := client.EndTransaction(ctx, kgo.TryAbort); err != nil {
			return err
		}
	}
}

func run(words []string) {
	role, id, topic := words[0], words[1], words[2]
	options := []kgo.Opt{
		kgo.ClientID(id),
		kgo.SeedBrokers(strings.Split(words[3], ",")...),
		kgo.SASL(scram.Auth{User: words[4], Pass: words[5]}.AsSha256Mechanism()),
		kgo.DefaultProduceTopic(topic),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
	}
	work := produce
	switch role {
	case "consume":
		work, options = consume, append(options, kgo.ConsumerGroup(id), kgo.ConsumeTopics(topic))
	case "transact":
		work, options = transact, append(options, kgo.TransactionalID(id))
	}
	client, err := kgo.NewClient(options...)
	if err == nil {
		err = work(id, client)
	}
	fmt.Println(id, "stopped", err)
}

func main() {
	fmt.Println("ready")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		go run(strings.Fields(input.Text()))
	}
}
