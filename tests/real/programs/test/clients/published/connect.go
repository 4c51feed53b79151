package main

import (
	"log"

	"github.com/nats-io/nats.go"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// connect returns a connection that reconnects for ever, to a server that has the stream ORDERS.
func connect() *nats.Conn {
	connection := must(nats.Connect(nats.DefaultURL, nats.MaxReconnects(-1)))
	must(must(connection.JetStream()).AddStream(&nats.StreamConfig{Name: "ORDERS", Subjects: []string{"orders"}}))
	return connection
}
