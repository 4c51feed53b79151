// The variant, the nodes and the logs of the Go programs. Usage: programs NAME good|bug
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

var bug = os.Args[2] == "bug"

func main() {
	map[string]func(){"confirm_tags": confirmTags, "shovel": shovel, "stale_channel": staleChannel}[os.Args[1]]()
}

func appendLine(variable, line string) {
	if file, err := os.OpenFile(os.Getenv(variable), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644); err == nil {
		fmt.Fprintln(file, line)
		file.Close()
	}
}

// note writes to the program's own log, which crashq does not read.
func note(word, name string) {
	appendLine("PROGRAM_LOG", fmt.Sprintf("%.3f %s %s", float64(time.Now().UnixMilli())/1000, word, name))
}

// ledger writes to that log and to crashq's ledger.
func ledger(word, name string) {
	note(word, name)
	appendLine("CRASHQ_LEDGER", word+" "+name)
}

// dial tries the nodes in turn until one answers.
func dial(first int) *amqp.Connection {
	urls := strings.Split(os.Getenv("AMQP_URLS"), ",")
	for node := first; ; node++ {
		config := amqp.Config{Heartbeat: 3 * time.Second, Dial: amqp.DefaultDial(time.Second)}
		if connection, err := amqp.DialConfig(urls[node%len(urls)], config); err == nil {
			return connection
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// keepConnected calls session with a new connection whenever it returns.
func keepConnected(first int, session func(*amqp.Connection) error) {
	for {
		connection := dial(first)
		log.Println("session ended:", session(connection))
		connection.Close()
		time.Sleep(100 * time.Millisecond)
	}
}

func subscribe(connection *amqp.Connection, queue string) (<-chan amqp.Delivery, error) {
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Qos(10, 0, false)
	}
	if err != nil {
		return nil, err
	}
	return channel.Consume(queue, "", false, false, false, false, nil)
}

// work notes each message of the queue as done, until the subscription ends.
func work(connection *amqp.Connection, queue string) error {
	deliveries, err := subscribe(connection, queue)
	if err != nil {
		return err
	}
	for delivery := range deliveries {
		note("done", delivery.MessageId)
		delivery.Ack(false)
	}
	return amqp.ErrClosed
}

// publish waits for the confirm if the channel is in confirm mode.
func publish(channel *amqp.Channel, queue, id string, body []byte) error {
	timeout, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	message := amqp.Publishing{MessageId: id, DeliveryMode: amqp.Persistent, Body: body}
	confirm, err := channel.PublishWithDeferredConfirmWithContext(timeout, "", queue, false, false, message)
	if err != nil || confirm == nil {
		return err
	}
	if confirmed, _ := confirm.WaitContext(timeout); !confirmed {
		return errors.New("not confirmed")
	}
	return nil
}
