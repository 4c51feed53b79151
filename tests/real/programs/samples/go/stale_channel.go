// A service works on orders and sends a report five times a second, through one connection. It also stores these reports.
// Bug: a reconnect renews the consumers, but the sender keeps its closed channel and gets error 504 for ever.
// After https://github.com/wagslane/go-rabbitmq/issues/162

package main

import (
	"fmt"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func staleChannel() {
	var sender atomic.Pointer[amqp.Channel]
	go keepConnected(0, func(connection *amqp.Connection) error {
		channel, err := connection.Channel()
		if err != nil {
			return err
		}
		if _, err = channel.QueueDeclare("reports", true, false, false, false, amqp.Table{"x-queue-type": "quorum"}); err != nil {
			return err
		}
		if err = channel.Confirm(false); err != nil {
			return err
		}
		if !bug || sender.Load() == nil {
			sender.Store(channel)
		}
		go work(connection, "reports")
		return work(connection, "orders")
	})

	reports := make(chan string, 1000)
	go func() {
		for number := 1; ; number++ {
			report := fmt.Sprint("report-", number)
			note("want", report)
			reports <- report
			time.Sleep(200 * time.Millisecond)
		}
	}()
	for report := range reports {
		for sender.Load() == nil || publish(sender.Load(), "reports", report, []byte("all is well")) != nil {
			time.Sleep(100 * time.Millisecond)
		}
	}
}
