# As settings.py, with Bunny. Usage: settings.rb off|on
require "bunny"
$stdout.sync = true
on = ARGV[0] == "on"
connection = Bunny.new(ENV["AMQP_URL"]).tap(&:start)
%w[a b].each do |body|
  channel = connection.create_channel
  channel.confirm_select if on || body == "b"
  channel.default_exchange.publish(body, routing_key: "kept", **(on ? {persistent: true} : {persistent: false}))
end
input = connection.create_channel
input.queue("jobs", passive: true).subscribe(on ? {manual_ack: true} : {}) do |delivery, _, body|
  next if body == "4"
  puts "got #{body}"
  input.ack(delivery.delivery_tag) if on
end
sleep 1
connection.close
