// Reads all orders with an ordered consumer of the package jetstream.
package main

import (
	"context"
	"log"

	"github.com/nats-io/nats.go/jetstream"
)

func main() {
	js := must(jetstream.New(connect()))
	consumer := must(js.OrderedConsumer(context.Background(), "ORDERS", jetstream.OrderedConsumerConfig{}))
	show := func(message jetstream.Msg) { log.Printf("got %s", message.Data()) }
	complain := func(_ jetstream.ConsumeContext, err error) { log.Print(err) }
	must(consumer.Consume(show, jetstream.ConsumeErrHandler(complain)))
	select {}
}
