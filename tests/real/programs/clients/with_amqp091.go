// Consumes the queue `orders` with amqp091-go, and tries the next node when the connection closes.
package main

import (
	"log"
	"os"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func consume(url string) error {
	connection, err := amqp.Dial(url + "?heartbeat=" + os.Getenv("HEARTBEAT"))
	if err != nil {
		return err
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Qos(10, 0, false)
	}
	if err != nil {
		return err
	}
	deliveries, err := channel.Consume("orders", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for delivery := range deliveries {
		delivery.Ack(false)
	}
	return amqp.ErrClosed
}

func main() {
	urls := strings.Split(os.Getenv("AMQP_URLS"), ",")
	for attempt := 0; ; attempt++ {
		log.Println(consume(urls[attempt%len(urls)]))
		time.Sleep(time.Second)
	}
}
