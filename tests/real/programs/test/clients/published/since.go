// Reads the orders of the last hour and all later ones, with an ordered push consumer.
package main

import (
	"log"
	"time"

	"github.com/nats-io/nats.go"
)

func main() {
	js := must(connect().JetStream())
	show := func(message *nats.Msg) { log.Printf("got %s", message.Data) }
	must(js.Subscribe("orders", show, nats.OrderedConsumer(), nats.StartTime(time.Now().Add(-time.Hour))))
	select {}
}
