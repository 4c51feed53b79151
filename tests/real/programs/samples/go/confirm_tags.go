// An export publishes rows one by one. It counts its publishes to match the confirms, and repeats a row without one. Writes the ledger.
// Bug: the count goes on after a reconnect, but the tags start at 1 again. No confirm matches, and it repeats one row for ever.
// After https://github.com/wagslane/go-rabbitmq/issues/161

package main

import (
	"fmt"
	"os"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func confirmTags() {
	var rows []string
	for number := 0; number < 90; number++ {
		rows = append(rows, fmt.Sprint("row-", number))
		ledger("want", rows[number])
	}
	var published uint64
	keepConnected(0, func(connection *amqp.Connection) error {
		channel, err := connection.Channel()
		if err == nil {
			err = channel.Confirm(false)
		}
		if err != nil {
			return err
		}
		confirms := channel.NotifyPublish(make(chan amqp.Confirmation, 1))
		if !bug {
			published = 0
		}
		for len(rows) > 0 {
			message := amqp.Publishing{MessageId: rows[0], DeliveryMode: amqp.Persistent, Body: []byte(rows[0])}
			if err := channel.Publish("", "orders", false, false, message); err != nil {
				return err
			}
			published++
			if confirm := <-confirms; confirm.Ack && confirm.DeliveryTag == published {
				ledger("done", rows[0])
				rows = rows[1:]
			}
			time.Sleep(40 * time.Millisecond)
		}
		connection.Close()
		os.Exit(0)
		return nil
	})
}
