# A worker and a sender with the automatic recovery of Bunny. The sender does not catch the error of a closed connection.
require "bunny"
connection = Bunny.new.tap(&:start)
channel = connection.create_channel
queue = channel.queue("jobs", durable: true)
if ARGV[0] == "work"
  queue.subscribe(manual_ack: true) { |delivery| channel.ack(delivery.delivery_tag) }
  sleep
end
10.times { |n| queue.publish("job #{n}", persistent: true); sleep 1 }
connection.close
