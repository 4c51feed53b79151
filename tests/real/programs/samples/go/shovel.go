// A shovel reads orders through the second node and forwards them through the first. An archive reads them through the third.
// Bug: it acknowledges an order as soon as it has written the copy, and not after the confirm.
// After https://github.com/rabbitmq/rabbitmq-website/pull/2080

package main

import amqp "github.com/rabbitmq/amqp091-go"

func shovel() {
	orders := make(chan amqp.Delivery)
	go keepConnected(1, func(connection *amqp.Connection) error {
		deliveries, err := subscribe(connection, "orders")
		if err != nil {
			return err
		}
		for delivery := range deliveries {
			orders <- delivery
		}
		return amqp.ErrClosed
	})
	go keepConnected(2, func(connection *amqp.Connection) error { return work(connection, "archive") })
	keepConnected(0, func(connection *amqp.Connection) error { return forward(connection, orders) })
}

func forward(connection *amqp.Connection, orders <-chan amqp.Delivery) error {
	channel, err := connection.Channel()
	if err == nil {
		_, err = channel.QueueDeclare("archive", true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
	}
	if err == nil && !bug {
		err = channel.Confirm(false)
	}
	for err == nil {
		order := <-orders
		if err = publish(channel, "archive", order.MessageId, order.Body); err == nil {
			order.Ack(false)
		} else {
			order.Nack(false, true)
		}
	}
	return err
}
