// Publishes orders asynchronously, waits until no publish is pending, and repeats an order that was not stored.
package main

import (
	"log"
	"strconv"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func main() {
	js := must(jetstream.New(connect()))
	for order := 1; ; time.Sleep(500 * time.Millisecond) {
		id := strconv.Itoa(order)
		future := must(js.PublishAsync("orders", []byte(id), jetstream.WithMsgID(id)))
		<-js.PublishAsyncComplete()
		select {
		case <-future.Ok():
			log.Print("sent ", id)
			order++
		default:
			log.Print("not stored: ", id)
		}
	}
}
