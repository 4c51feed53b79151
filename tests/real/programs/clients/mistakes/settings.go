// As settings.py, with amqp091-go. Usage: settings off|on
package main

import (
	"fmt"
	"os"

	amqp "github.com/rabbitmq/amqp091-go"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	on := os.Args[1] == "on"
	connection := must(amqp.Dial(os.Getenv("AMQP_URL")))
	defer connection.Close()
	for _, body := range []string{"a", "b"} {
		channel, message := must(connection.Channel()), amqp.Publishing{Body: []byte(body)}
		if on || body == "b" {
			check(channel.Confirm(false))
		}
		if on {
			message = amqp.Publishing{Body: []byte(body), DeliveryMode: amqp.Persistent}
		}
		check(channel.Publish("", "kept", false, false, message))
	}
	autoAck := true
	if on {
		autoAck = false
	}
	for message := range must(must(connection.Channel()).Consume("jobs", "", autoAck, false, false, false, nil)) {
		if string(message.Body) == "4" {
			return
		}
		fmt.Printf("got %s\n", message.Body)
		if on {
			check(message.Ack(false))
		}
	}
}
