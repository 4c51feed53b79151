module roles

go 1.27

require (
	github.com/lib/pq v1.10.9
	github.com/rabbitmq/amqp091-go v1.9.0
)
