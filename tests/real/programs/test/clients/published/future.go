// Publishes orders asynchronously, waits for the result of each one, and repeats an order after an error.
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
		select {
		case <-future.Ok():
			log.Print("sent ", id)
			order++
		case err := <-future.Err():
			log.Print("cannot publish: ", err)
		}
	}
}
